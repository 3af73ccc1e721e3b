package io.cusinart.state.internal.worker;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.state.journal.JournalMetrics;
import java.util.function.DoubleSupplier;

/** Registers the metrics of a worker's replicated state. Immutable. */
public record StateMetrics(Metrics registry) {

  Metrics.Counter registerUpdates() {
    return registry.counter(
        "cusinart_state_updates_total", "Updates of replicated state made on this node");
  }

  Metrics.Counter registerSessionMisses() {
    return registry.counter(
        "cusinart_state_session_misses_total",
        "Times that a task, outcome or call went on without the writes of a silent worker");
  }

  Registration registerBytes(DoubleSupplier bytes) {
    return registry.gauge("cusinart_state_bytes", "Memory of replicated state", bytes);
  }

  Registration registerContextBytes(DoubleSupplier bytes) {
    return registry.gauge(
        "cusinart_state_context_bytes",
        "The part of the memory of replicated state that its causal contexts take",
        bytes);
  }

  Registration registerNames(DoubleSupplier names) {
    return registry.gauge("cusinart_state_names", "Names of replicated state", names);
  }

  /** Registers all series as zero. The state replaces them when it starts. */
  public void registerZeros() {
    var _ = registerUpdates();
    var _ = registerSessionMisses();
    var _ = registerBytes(() -> 0);
    var _ = registerContextBytes(() -> 0);
    var _ = registerNames(() -> 0);
    JournalMetrics.registerZeros(registry);
  }
}
