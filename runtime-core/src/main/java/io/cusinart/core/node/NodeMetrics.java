package io.cusinart.core.node;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * Records a node's metrics in its own registry and in that of the application. The application's
 * registry outlives the node, so the node's gauges are removed from it at the end. Thread-safe.
 */
final class NodeMetrics implements Metrics, AutoCloseable {

  private record Series(String name, List<String> labels) {}

  private final Metrics own;
  private final Metrics application;

  /** The gauges in the application's registry. Guarded by this. */
  private final Map<Series, Registration> gauges = new HashMap<>();

  /** Guarded by this. */
  private boolean closed;

  NodeMetrics(Metrics own, Metrics application) {
    this.own = own;
    this.application = application;
  }

  /** Returns the registry to record in, which is {@link Metrics#NONE} if both registries are. */
  Metrics registry() {
    return application.equals(Metrics.NONE) ? own : this;
  }

  @Override
  public Counter counter(String name, String help, String... labels) {
    Counter first = own.counter(name, help, labels);
    Counter second = application.counter(name, help, labels);
    return amount -> {
      first.add(amount);
      second.add(amount);
    };
  }

  @Override
  public Timer timer(String name, String help, String... labels) {
    Timer first = own.timer(name, help, labels);
    Timer second = application.timer(name, help, labels);
    return nanos -> {
      first.recordNanos(nanos);
      second.recordNanos(nanos);
    };
  }

  @Override
  public synchronized Registration gauge(
      String name, String help, DoubleSupplier value, String... labels) {
    if (closed) {
      return () -> {};
    }
    var series = new Series(name, List.of(labels));
    Registration first = own.gauge(name, help, value, labels);
    Registration second = application.gauge(name, help, value, labels);
    gauges.put(series, second);
    return () -> {
      first.close();
      removeGauge(series, second);
    };
  }

  private synchronized void removeGauge(Series series, Registration gauge) {
    if (gauges.remove(series, gauge)) {
      gauge.close();
    }
  }

  /** Removes the node's gauges from the application's registry. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    gauges.values().forEach(Registration::close);
    gauges.clear();
  }
}
