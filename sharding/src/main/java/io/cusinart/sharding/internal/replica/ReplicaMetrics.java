package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.internal.directory.Epochs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of one replica. Not thread-safe. */
final class ReplicaMetrics {

  private final Metrics registry;
  private final Supplier<ReplicaStatus> status;
  private final String[] labels;
  private final List<Registration> gauges = new ArrayList<>();
  private final Metrics.Counter elections;
  private long countedElections;

  ReplicaMetrics(ReplicaContext context, int shard, Supplier<ReplicaStatus> status) {
    this.registry = context.metrics();
    this.status = status;
    this.labels = new String[] {"machine", context.name(), "shard", Integer.toString(shard)};
    this.elections =
        registry.counter(
            "cusinart_shard_elections_total",
            "Elections that this node has started.",
            "machine",
            context.name());
    addGauge(
        "cusinart_shard_leader", "1 if this node leads the shard.", each -> each.leads() ? 1 : 0);
    addGauge(
        "cusinart_shard_term",
        "Current term of the replica.",
        each -> each.term() - Epochs.startOf(each.term()));
    addGauge(
        "cusinart_shard_commit_index",
        "Index of the last committed entry.",
        ReplicaStatus::commitIndex);
    addGauge(
        "cusinart_shard_replication_lag_entries",
        "Entries that the slowest follower of this leader lacks.",
        each -> each.lags().values().stream().mapToLong(lag -> lag).max().orElse(0));
  }

  private void addGauge(String name, String help, ToLongFunction<ReplicaStatus> value) {
    gauges.add(registry.gauge(name, help, () -> (double) value.applyAsLong(status.get()), labels));
  }

  void countElections(long total) {
    if (total > countedElections) {
      elections.add(total - countedElections);
      countedElections = total;
    }
  }

  void close() {
    gauges.forEach(Registration::close);
  }
}
