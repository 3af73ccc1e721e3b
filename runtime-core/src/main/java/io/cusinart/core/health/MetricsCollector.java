package io.cusinart.core.health;

import com.sun.management.OperatingSystemMXBean;
import io.cusinart.core.support.heap.HeapGauge;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the resource usage of this JVM. Thread-safe; a measurement takes a few microseconds.
 *
 * <p>The JDK's management beans respect container limits. {@link HeapGauge} defines the used heap.
 * The processor load is the average since its previous reading. It is cached for half a second,
 * because reading the container's files dominates the cost.
 */
public final class MetricsCollector {

  private static final long CPU_LOAD_NANOS = 500_000_000;
  private static final long MAX_CPU_LOAD_NANOS = 5_000_000_000L;

  private record CpuLoad(double load, long readNanos) {}

  /** The management beans, with the latest reading of the processor load. */
  private static final class Gauges {
    final OperatingSystemMXBean system =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    final HeapGauge heap = new HeapGauge();
    final AtomicReference<CpuLoad> cpuLoad;

    Gauges() {
      // The first reading is the average since the machine was started.
      double _ = system.getCpuLoad();
      cpuLoad = new AtomicReference<>(new CpuLoad(-1, System.nanoTime()));
    }
  }

  private final long incarnation;
  private final IntSupplier processors;
  private final Supplier<WorkerPoolLoad> poolLoad;
  private volatile @Nullable Gauges gauges;

  /**
   * Creates a collector.
   *
   * @param incarnation the node that the reports describe
   * @param processors supplies the number of threads of the cpu pool
   * @param poolLoad supplies the load of the worker pools
   */
  public MetricsCollector(
      long incarnation, IntSupplier processors, Supplier<WorkerPoolLoad> poolLoad) {
    this.incarnation = incarnation;
    this.processors = processors;
    this.poolLoad = poolLoad;
    this.gauges = new Gauges();
  }

  private MetricsCollector(long incarnation, IntSupplier processors) {
    this.incarnation = incarnation;
    this.processors = processors;
    this.poolLoad = () -> WorkerPoolLoad.IDLE;
  }

  /** Creates the collector of a client. Few clients are asked, so it starts with its first use. */
  public static MetricsCollector ofClient(long incarnation, IntSupplier processors) {
    return new MetricsCollector(incarnation, processors);
  }

  /** Concurrent first calls may each create gauges, of which one remains. */
  private Gauges gauges() {
    Gauges started = gauges;
    if (started == null) {
      started = new Gauges();
      gauges = started;
    }
    return started;
  }

  /** Returns the incarnation of the measured node. */
  long incarnation() {
    return incarnation;
  }

  /** Measures the current load. */
  public LoadReport read() {
    WorkerPoolLoad load = poolLoad.get();
    return new LoadReport(
        incarnation,
        processors.getAsInt(),
        cpuLoad(CPU_LOAD_NANOS),
        gauges().heap.read().usedBytes(),
        Runtime.getRuntime().maxMemory(),
        load.queued(),
        load.running(),
        load.backlogNanos(),
        load.completed(),
        load.serviceNanos(),
        load.stuck(),
        null);
  }

  /**
   * Reads the processor load if nobody has for five seconds, so that the next report is not an
   * average over hours. To be called every second or more often.
   */
  public void keepCpuLoadRecent() {
    double _ = cpuLoad(MAX_CPU_LOAD_NANOS);
  }

  private double cpuLoad(long maxAgeNanos) {
    Gauges started = gauges();
    AtomicReference<CpuLoad> cpuLoad = started.cpuLoad;
    CpuLoad last = cpuLoad.get();
    long now = System.nanoTime();
    // Only one thread reads, because a second reading would be an average over no time.
    if (now - last.readNanos() > maxAgeNanos
        && cpuLoad.compareAndSet(last, new CpuLoad(last.load(), now))) {
      last = new CpuLoad(started.system.getCpuLoad(), now);
      cpuLoad.set(last);
    }
    return last.load();
  }
}
