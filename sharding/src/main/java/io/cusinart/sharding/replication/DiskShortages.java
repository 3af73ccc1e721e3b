package io.cusinart.sharding.replication;

import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.internal.directory.MemberCondition;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.MemberReport.Availability;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the shards that must not grow, because they cannot do without a replica whose disk has
 * reached its reserve. While a majority has space, a shard continues without the others. Only
 * {@link #find} is thread-safe.
 */
final class DiskShortages {

  /** Busy writers can use this much space between two regular exchanges of a client. */
  private static final long NEAR_BYTES = 1L << 30;

  private final MemberDirectory directory;
  private volatile List<Optional<String>> shortages = List.of();
  private volatile boolean inUse;

  DiskShortages(MemberDirectory directory) {
    this.directory = directory;
  }

  /** Returns why a shard must not grow, as of the last update. */
  Optional<String> find(int shard) {
    if (!inUse) {
      inUse = true;
    }
    List<Optional<String>> known = shortages;
    return shard < known.size() ? known.get(shard) : Optional.empty();
  }

  /** Evaluates the latest reports of the members. */
  void update() {
    if (inUse && !directory.isWorker()) {
      directory.members().forEach(this::refreshIfNearlyFull);
    }
    inUse = false;
    shortages =
        lacksSpace(directory.self()) || directory.members().stream().anyMatch(this::lacksSpace)
            ? directory.table().rows().stream().map(row -> check(row.members().voters())).toList()
            : List.of();
  }

  /** Workers send their reports to each other at once, but a client has to ask. */
  private void refreshIfNearlyFull(long member) {
    PeerId peer = directory.peerOf(member);
    Optional<MemberCondition> condition = directory.conditionOf(member);
    if (peer != null && condition.filter(each -> each.spareDiskBytes() < NEAR_BYTES).isPresent()) {
      directory.refreshFrom(peer);
    }
  }

  private Optional<String> check(List<Long> voters) {
    return findLimiting(voters, this::isServing, this::lacksSpace).flatMap(this::describeShortage);
  }

  /** Returns a voter that lacks space, unless those that can write are a majority. */
  static Optional<Long> findLimiting(
      List<Long> voters, Predicate<Long> serving, Predicate<Long> lackingSpace) {
    long writable = voters.stream().filter(serving.and(lackingSpace.negate())).count();
    return writable * 2 > voters.size()
        ? Optional.empty()
        : voters.stream().filter(lackingSpace).findFirst();
  }

  private boolean isServing(long member) {
    return directory.availabilityOf(member).filter(Availability.SERVING::equals).isPresent();
  }

  private boolean lacksSpace(long member) {
    return directory.conditionOf(member).filter(MemberCondition::lacksDiskSpace).isPresent();
  }

  private Optional<String> describeShortage(long member) {
    return directory
        .conditionOf(member)
        .map(each ->
            "the disk of node %s has less than %s MiB free; delete data or add space"
                .formatted(directory.nodeOf(member), each.reservedDiskBytes() >> 20));
  }
}
