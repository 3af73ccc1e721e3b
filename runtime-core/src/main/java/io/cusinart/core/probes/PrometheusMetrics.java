package io.cusinart.core.probes;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a node in a Micrometer registry. This is the only class that refers to Micrometer,
 * which is an optional dependency. Thread-safe.
 */
final class PrometheusMetrics implements Metrics {

  /** Number of meters beyond which new ones record nothing. */
  private static final int MAX_METERS = 20_000;

  private record SeriesId(String name, Tags labels) {}

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  /** Guarded by this. */
  private final Map<SeriesId, Registration> gauges = new HashMap<>();

  /** Null until the first scrape. Guarded by this. */
  private @Nullable JvmGcMetrics garbageCollections;

  PrometheusMetrics() {
    registry.config().meterFilter(MeterFilter.maximumAllowableMetrics(MAX_METERS));
    // These two violate Prometheus's naming rules; bindProcessorMetrics replaces them.
    registry
        .config()
        .meterFilter(
            MeterFilter.deny(
                id -> Set.of("process.cpu.time", "system.cpu.count").contains(id.getName())));
  }

  @Override
  public Counter counter(String name, String help, String... labels) {
    var counter =
        io.micrometer.core.instrument.Counter.builder(name)
            .description(help)
            .tags(labels)
            .register(registry);
    return amount -> counter.increment((double) amount);
  }

  @Override
  public Timer timer(String name, String help, String... labels) {
    var timer =
        io.micrometer.core.instrument.Timer.builder(name)
            .description(help)
            .tags(labels)
            .serviceLevelObjectives(bucketBounds())
            .register(registry);
    return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Returns two bounds for each power of ten, from 100 µs to 300 s. */
  private static Duration[] bucketBounds() {
    return LongStream.iterate(100, micros -> micros <= 100_000_000, micros -> 10 * micros)
        .flatMap(micros -> LongStream.of(micros, 3 * micros))
        .mapToObj(micros -> Duration.of(micros, ChronoUnit.MICROS))
        .toArray(Duration[]::new);
  }

  @Override
  public synchronized Registration gauge(
      String name, String help, DoubleSupplier value, String... labels) {
    var id = new SeriesId(name, Tags.of(labels));
    gauges.getOrDefault(id, () -> {}).close();
    Gauge gauge =
        Gauge.builder(name, value::getAsDouble).description(help).tags(labels).register(registry);
    var registration =
        new Registration() {
          @Override
          public void close() {
            removeGauge(id, this, gauge);
          }
        };
    gauges.put(id, registration);
    return registration;
  }

  private synchronized void removeGauge(SeriesId id, Registration registration, Gauge gauge) {
    if (gauges.remove(id, registration)) {
      registry.remove(gauge);
    }
  }

  /** Returns all metrics in Prometheus's text format 0.0.4. Calls the supplier of every gauge. */
  String scrape() {
    bindJvmMetrics();
    return registry.scrape();
  }

  /** Adds the metrics of the JVM at the first scrape, which keeps them out of a node's start. */
  private synchronized void bindJvmMetrics() {
    if (garbageCollections == null && !registry.isClosed()) {
      garbageCollections = new JvmGcMetrics();
      garbageCollections.bindTo(registry);
      new JvmMemoryMetrics().bindTo(registry);
      new JvmThreadMetrics().bindTo(registry);
      new ClassLoaderMetrics().bindTo(registry);
      bindProcessorMetrics();
      new FileDescriptorMetrics().bindTo(registry);
      new UptimeMetrics().bindTo(registry);
    }
  }

  private void bindProcessorMetrics() {
    new ProcessorMetrics().bindTo(registry);
    Gauge.builder("system_cpus", Runtime.getRuntime()::availableProcessors)
        .description("The number of processors available to the JVM")
        .register(registry);
    FunctionCounter.builder(
            "process_cpu_seconds",
            ProcessHandle.current(),
            process -> process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3)
        .description("The CPU time used by the process")
        .register(registry);
  }

  /** Removes the listeners from the JVM's garbage collectors. Idempotent. */
  synchronized void close() {
    if (garbageCollections != null) {
      garbageCollections.close();
    }
    registry.close();
  }
}
