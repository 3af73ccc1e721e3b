package io.cusinart.core.support;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.LongStream;

/**
 * The metrics of a node in a registry of Micrometer, which is an optional dependency. Thread-safe.
 */
public class MicrometerMetrics implements Metrics {

  private record SeriesId(String name, Tags labels) {}

  private final MeterRegistry registry;

  /** Guarded by this. */
  private final Map<SeriesId, Registration> gauges = new HashMap<>();

  /** Creates metrics that are recorded in this registry. */
  public MicrometerMetrics(MeterRegistry registry) {
    this.registry = registry;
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
}
