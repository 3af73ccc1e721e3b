package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * The rules that place each shard of in-memory entities on its first owner in the partition table.
 * They hesitate, because a move discards the state. Not thread-safe.
 */
final class AllocationPolicy {

  /**
   * Longer than the cluster needs to notice a dead process, which could never finish a hand-off.
   */
  static final Duration MOVE_DELAY = Duration.ofSeconds(5);

  /** The time that a shard waits for the region of an owner that is starting. */
  static final Duration START_DELAY = Duration.ofSeconds(3);

  private final IntFunction<Optional<NodeId>> owners;
  private final Predicate<NodeId> canRun;
  private final Map<Integer, Long> waitingSince = new HashMap<>();
  private final Map<Integer, Long> misplacedSince = new HashMap<>();

  /**
   * Creates the policy of a coordinator.
   *
   * @param owners returns the first owner of a shard; empty while there is no table
   * @param canRun returns false for a node whose region is a standby
   */
  AllocationPolicy(IntFunction<Optional<NodeId>> owners, Predicate<NodeId> canRun) {
    this.canRun = canRun;
    this.owners = owners;
  }

  /**
   * Chooses the node of a shard: its owner, or else the one with the fewest shards. Returns empty
   * if the shard has to wait.
   *
   * @param regions the shards of each reachable node that has a region
   * @param staying the reachable members that do not leave
   */
  Optional<NodeId> allocate(
      int shard, Map<NodeId, List<Integer>> regions, Set<NodeId> staying, long nowNanos) {
    Optional<NodeId> owner = owners.apply(shard);
    boolean starting =
        owner.map(node -> staying.contains(node) && !isHost(node, regions.keySet())).orElse(true);
    if (starting && !hasLasted(waitingSince, shard, START_DELAY, nowNanos)) {
      return Optional.empty();
    }
    waitingSince.remove(shard);
    return owner.filter(node -> isHost(node, regions.keySet())).or(() -> leastLoaded(regions));
  }

  private boolean isHost(NodeId node, Set<NodeId> regions) {
    return regions.contains(node) && canRun.test(node);
  }

  private Optional<NodeId> leastLoaded(Map<NodeId, List<Integer>> regions) {
    return regions.entrySet().stream()
        .filter(each -> canRun.test(each.getKey()))
        .min(Comparator.comparingInt(each -> each.getValue().size()))
        .map(Map.Entry::getKey);
  }

  /**
   * Returns the shards that move to their owners now.
   *
   * @param allReachable whether all members are reachable; a hand-off needs a reply from every
   *     region
   */
  List<Integer> rebalance(Map<NodeId, List<Integer>> regions, boolean allReachable, long nowNanos) {
    var misplaced = new TreeSet<Integer>();
    regions.forEach((node, shards) ->
        shards.stream()
            .filter(shard ->
                allReachable
                    && (!canRun.test(node) || hasOwnerElsewhere(shard, node, regions.keySet())))
            .forEach(misplaced::add));
    misplacedSince.keySet().retainAll(misplaced);
    return misplaced.stream()
        .filter(shard -> hasLasted(misplacedSince, shard, MOVE_DELAY, nowNanos))
        .toList();
  }

  private boolean hasOwnerElsewhere(int shard, NodeId node, Set<NodeId> regions) {
    return owners
        .apply(shard)
        .filter(owner -> !owner.equals(node) && isHost(owner, regions))
        .isPresent();
  }

  private static boolean hasLasted(
      Map<Integer, Long> since, int shard, Duration time, long nowNanos) {
    return nowNanos - since.computeIfAbsent(shard, _ -> nowNanos) >= time.toNanos();
  }
}
