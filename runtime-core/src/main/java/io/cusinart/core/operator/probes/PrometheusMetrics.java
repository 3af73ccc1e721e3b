package io.cusinart.core.operator.probes;

import io.cusinart.core.support.MicrometerMetrics;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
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
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a node and its JVM in Prometheus's format. It needs Micrometer, which is an
 * optional dependency. Thread-safe.
 *
 * <p>Garbage collections are counted from the first scrape on. Of Micrometer's names, {@code
 * promtool check metrics} objects to {@code process_cpu_time_ns_total} and {@code
 * system_cpu_count}, so {@code process_cpu_seconds_total} and {@code system_cpus} are preferable.
 */
final class PrometheusMetrics extends MicrometerMetrics {

  /** Number of meters beyond which new ones record nothing. */
  private static final int MAX_METERS = 20_000;

  private final PrometheusMeterRegistry registry;

  /** Null until the first scrape. Guarded by this. */
  private @Nullable JvmGcMetrics garbageCollections;

  PrometheusMetrics() {
    this(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
  }

  private PrometheusMetrics(PrometheusMeterRegistry registry) {
    super(registry);
    this.registry = registry;
    registry.config().meterFilter(MeterFilter.maximumAllowableMetrics(MAX_METERS));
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
    // Micrometer's names for these two violate Prometheus's naming rules, so both are served.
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
