package io.cusinart.benchmarks.scale;

import io.cusinart.benchmarks.harness.CpuReading;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.peers.BenchmarkedSystem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;

/** Grows the cluster of one system and measures it at each size. Single use; not thread-safe. */
public final class ScaleRun {

  private final ScalePlan plan;
  private final BenchmarkedSystem system;
  private final ScaleReport report;
  private Duration timeToForm = Duration.ZERO;

  /** Creates a run that adds its results to the report. */
  public ScaleRun(ScalePlan plan, BenchmarkedSystem system, ScaleReport report) {
    this.plan = plan;
    this.system = system;
    this.report = report;
  }

  /**
   * Measures until the last size or the first failure, which becomes part of the report. Blocks.
   */
  public void measure() throws IOException, InterruptedException {
    try (var cluster = new ScaleCluster(plan, system)) {
      for (int size : plan.sizes()) {
        if (!tryMeasure(cluster, size)) {
          break;
        }
      }
      cluster.description().ifPresent(text -> report.describe(system, text));
    }
  }

  private boolean tryMeasure(ScaleCluster cluster, int size)
      throws IOException, InterruptedException {
    boolean complete = true;
    try {
      measureSize(cluster, size);
    } catch (MeasurementFailure | NoSuchFileException failed) {
      // The files of a process in /proc disappear when it exits.
      checkNotShuttingDown();
      report.fail(size, system, String.valueOf(failed.getMessage()));
      complete = false;
    }
    report.put(size, ScaleRow.REMOVED, system, cluster.countRemoved());
    return complete;
  }

  private void measureSize(ScaleCluster cluster, int size)
      throws IOException, InterruptedException {
    timeToForm = timeToForm.plus(cluster.growTo(size));
    report.put(size, ScaleRow.FORMED, system, seconds(timeToForm));
    List<Long> members = cluster.pids();

    Usage idle = measureIdle(members);
    double connections = (double) TcpStatistics.countEstablished(members);
    report.put(size, ScaleRow.IDLE_CPU, system, idle.cpuMillis() / idle.seconds() / size);
    report.put(size, ScaleRow.IDLE_SEGMENTS, system, idle.segments() / idle.seconds() / size);
    report.put(size, ScaleRow.CONNECTIONS, system, connections / size);

    Counters beforeJoin = Counters.read(members);
    report.put(size, ScaleRow.JOIN_TIME, system, seconds(cluster.growTo(size + 1)));
    Usage join = awaitQuiet(members, idle).since(beforeJoin).minusIdle(idle);
    report.put(size, ScaleRow.JOIN_SEGMENTS, system, Math.rint(join.segments()));
    report.put(size, ScaleRow.JOIN_CONNECTIONS, system, Math.rint(join.connections()));
    report.put(size, ScaleRow.JOIN_CPU, system, Math.rint(join.cpuMillis() / size));

    if (size < plan.sizes().getLast()) {
      cluster.removeNewest();
    }
  }

  /** Measures two intervals, and moves on by one while the first is busier than the second. */
  private Usage measureIdle(List<Long> members) throws IOException, InterruptedException {
    Counters start = readAfterSettling(members);
    Counters middle = readAfterSettling(members);
    Counters end = readAfterSettling(members);
    for (int i = 0; i < ScalePlan.MAX_EXTENSIONS; i++) {
      if (!middle.since(start).busierThan(end.since(middle), members.size())) {
        break;
      }
      start = middle;
      middle = end;
      end = readAfterSettling(members);
    }
    return end.since(start);
  }

  /** Returns the counters after the first interval that is not busier than the idle cluster. */
  private Counters awaitQuiet(List<Long> members, Usage idle)
      throws IOException, InterruptedException {
    Counters start = Counters.read(members);
    Counters end = readAfterSettling(members);
    for (int i = 0; i < ScalePlan.MAX_EXTENSIONS; i++) {
      if (!end.since(start).busierThan(idle, members.size() + 1)) {
        break;
      }
      start = end;
      end = readAfterSettling(members);
    }
    return end;
  }

  private Counters readAfterSettling(List<Long> members) throws IOException, InterruptedException {
    Thread.sleep(plan.settling());
    return Counters.read(members);
  }

  /** Keeps the nodes that Ctrl-C stops from being reported as failures of their system. */
  private static void checkNotShuttingDown() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
    } catch (IllegalStateException _) {
      throw new MeasurementFailure("stopped before the end");
    }
  }

  private static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }

  private record Counters(long nanos, CpuReading cpu, long segments, long connections) {

    static Counters read(List<Long> pids) throws IOException {
      return new Counters(
          System.nanoTime(),
          CpuReading.of(pids),
          TcpStatistics.segmentsSent(),
          TcpStatistics.connectionsAccepted());
    }

    Usage since(Counters earlier) {
      return new Usage(
          (nanos - earlier.nanos) / 1e9,
          (double) cpu.since(earlier.cpu).toMillis(),
          (double) (segments - earlier.segments),
          (double) (connections - earlier.connections));
    }
  }
}
