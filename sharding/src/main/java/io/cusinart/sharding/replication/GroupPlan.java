package io.cusinart.sharding.replication;

import io.cusinart.sharding.raft.GroupConfiguration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The rules by which a leader brings its group to the owners that the shard should have: one small
 * step at a time, adding before removing (Ongaro's thesis, 4.4). A group shrinks below its number
 * of replicas only by members that will not return. Immutable.
 *
 * @param self the leader
 * @param configuration the current members
 * @param lags entries that each other member lacks, if it replies and knows the configuration
 * @param owners members that should have the shard, the preferred leader first
 * @param reachable members whose node is there and not leaving
 * @param replicas number of replicas that the shard should have
 * @param departing members that are removed even if no other can replace them
 */
record GroupPlan(
    long self,
    GroupConfiguration configuration,
    Map<Long, Long> lags,
    List<Long> owners,
    Set<Long> reachable,
    int replicas,
    Set<Long> departing) {

  /** A member that lacks fewer entries can get a vote, or take over. */
  static final long MAX_LAG = 100;

  /** Creates a plan without departing members. */
  GroupPlan(
      long self,
      GroupConfiguration configuration,
      Map<Long, Long> lags,
      List<Long> owners,
      Set<Long> reachable,
      int replicas) {
    this(self, configuration, lags, owners, reachable, replicas, Set.of());
  }

  /** One step towards the plan. */
  sealed interface Step {}

  /** Changes the members. */
  record ChangeMembers(GroupConfiguration next) implements Step {}

  /** Lets another member lead. */
  record TransferLeadership(long to) implements Step {}

  /** Returns the next step; empty if the group is as it should be, or has to wait. */
  Optional<Step> next() {
    return reachable.contains(self)
        ? removeLearner().or(this::addOwner).or(this::removeOther).or(this::transfer)
        : transfer().or(this::addOwner); // Nobody waits for a node that leaves.
  }

  /**
   * Returns a plan that gives some members no vote and no leadership yet, and does not count them
   * as replacements. A group that lacks a voter, or is about to lose one, does not wait.
   */
  GroupPlan awaiting(LongPredicate unsteady) {
    List<Long> voters = configuration.voters();
    if (voters.size() < replicas || !reachable.containsAll(voters) || !departing.isEmpty()) {
      return this;
    }
    var steady = new HashMap<>(lags);
    steady.keySet().removeIf(unsteady::test);
    return new GroupPlan(self, configuration, steady, owners, reachable, replicas, departing);
  }

  /** Returns the voter that a step removes, if it removes one. */
  Optional<Long> voterRemovedBy(Step step) {
    return step instanceof ChangeMembers(GroupConfiguration next)
        ? configuration.voters().stream().filter(each -> !next.isVoter(each)).findFirst()
        : Optional.empty();
  }

  private Optional<Step> removeLearner() {
    return configuration.learners().stream()
        .filter(each -> !owners.contains(each))
        .findFirst()
        .map(each -> new ChangeMembers(configuration.without(each)));
  }

  private Optional<Step> addOwner() {
    for (long owner : owners) {
      boolean present = reachable.contains(owner);
      if (configuration.learners().contains(owner) && present && lagOf(owner) <= MAX_LAG) {
        return Optional.of(new ChangeMembers(configuration.withVoter(owner)));
      } else if (!configuration.members().contains(owner) && present) {
        return Optional.of(new ChangeMembers(configuration.withLearner(owner)));
      }
    }
    return Optional.empty();
  }

  /** Removes a member that is no owner, but only once enough owners have all its entries. */
  private Optional<Step> removeOther() {
    List<Long> present = owners.stream().filter(reachable::contains).toList();
    long complete = present.stream().filter(this::isCurrentVoter).count();
    // With fewer nodes than replicas, a voter that may return goes only if it is surplus.
    boolean replaced =
        complete >= (configuration.voters().size() > replicas ? owners.size() : replicas);
    return configuration.members().stream()
        .filter(each -> each != self && !owners.contains(each))
        .filter(each -> replaced || (departing.contains(each) && complete == present.size()))
        .filter(each -> hasMajority(configuration.without(each)))
        .min(Comparator.comparing(reachable::contains))
        .map(each -> new ChangeMembers(configuration.without(each)));
  }

  private boolean isCurrentVoter(long member) {
    return configuration.isVoter(member) && (member == self || lagOf(member) <= MAX_LAG);
  }

  /** Returns whether most voters can commit. Departing ones keep running until they are removed. */
  private boolean hasMajority(GroupConfiguration next) {
    long working =
        next.voters().stream()
            .filter(each -> reachable.contains(each) || departing.contains(each))
            .filter(this::isCurrentVoter)
            .count();
    return working * 2 > next.voters().size();
  }

  /** Moves the leadership to the preferred leader, or anywhere if this node leaves. */
  Optional<Step> transfer() {
    Stream<Long> candidates =
        reachable.contains(self)
            ? owners.stream().limit(owners.contains(self) ? 1 : replicas)
            : Stream.concat(owners.stream(), configuration.voters().stream());
    return candidates
        .filter(each -> each != self)
        .filter(each -> configuration.isVoter(each) && reachable.contains(each))
        .filter(each -> lagOf(each) <= MAX_LAG)
        .findFirst()
        .map(TransferLeadership::new);
  }

  private long lagOf(long member) {
    return lags.getOrDefault(member, Long.MAX_VALUE);
  }
}
