package io.cusinart.sharding.replication;

import io.cusinart.api.NodeId;
import io.cusinart.core.node.restarts.RestartGuard;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Delays the restart of a voter until the other replicas of its shards have caught up. A worker
 * whose own replica has stopped need not wait, because a restart may repair it. Thread-safe.
 *
 * @param catchUp returns the reason why this node has not caught up since its start
 */
record ShardRestartGuard(
    NodeId self, Supplier<List<ShardStatus>> shards, Supplier<Optional<String>> catchUp)
    implements RestartGuard {

  private static final int MIN_REDUNDANT_REPLICAS = 3;

  @Override
  public Optional<String> findNeedFor(NodeId worker) {
    if (!worker.equals(self) && catchUp.get().isPresent()) {
      return Optional.of(self + " is catching up with its shards");
    }
    return shardsServedBy(worker)
        .flatMap(shard ->
            shard.replicas().stream()
                .filter(each -> !each.node().equals(worker.value()))
                .filter(each -> !serves(each) || each.lag() > GroupPlan.MAX_LAG)
                .map(each -> "the shards of %s wait for %s".formatted(shard.space(), each.node())))
        .findFirst();
  }

  @Override
  public Optional<String> previewLoss() {
    return shardsServedBy(self)
        .filter(shard -> shard.replicas().size() < MIN_REDUNDANT_REPLICAS)
        .findFirst()
        .map(shard ->
            "%s would be unavailable meanwhile, since its shards have fewer than three replicas"
                .formatted(shard.space()));
  }

  private Stream<ShardStatus> shardsServedBy(NodeId worker) {
    return shards.get().stream()
        .filter(shard ->
            shard.replicas().stream()
                .anyMatch(each -> each.node().equals(worker.value()) && serves(each)));
  }

  private static boolean serves(ShardStatus.Replica replica) {
    return replica.state().equals("leader") || replica.state().equals("follower");
  }
}
