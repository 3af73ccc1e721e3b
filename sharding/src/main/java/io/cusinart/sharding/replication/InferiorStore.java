package io.cusinart.sharding.replication;

import io.cusinart.core.services.MembershipView;
import io.cusinart.sharding.internal.directory.MemberCondition.Content;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.StoreCensus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lets a store without disks give way to the original, or else to one that has more data. It
 * refuses writes first, and is dropped once all workers have known its size for a while, so that
 * the other store cannot give way too. Not thread-safe.
 */
final class InferiorStore {

  /** Longer than the interval of reports, so that all accepted writes show in them. */
  private static final Duration SETTLE_PERIOD = Duration.ofSeconds(3);

  /** A longer gap between two steps is a pause, after which the reports are outdated. */
  private static final Duration MAX_STEP = Duration.ofSeconds(2);

  private final MemberDirectory directory;
  private final MissingMembers members;
  private Optional<ShardTable> prevailing = Optional.empty();
  private long sinceNanos;
  private long updatedNanos;

  InferiorStore(MemberDirectory directory, MissingMembers members) {
    this.directory = directory;
    this.members = members;
  }

  /** Fences or unfences this node's store. Returns the store that is due to replace it. */
  Optional<ShardTable> update(ShardTable own, MembershipView view, long now) {
    Optional<ShardTable> found =
        directory.seesOtherStore() ? findPrevailing(own, view) : Optional.empty();
    if (!found.equals(prevailing) || now - updatedNanos > MAX_STEP.toNanos()) {
      sinceNanos = now;
    }
    prevailing = found;
    updatedNanos = now;
    directory.fence().setGivingWay(found.isPresent());
    return found.filter(_ -> now - sinceNanos >= SETTLE_PERIOD.toNanos() && isSizeKnown());
  }

  /** Returns whether this node's store is about to be dropped. */
  boolean isGivingWay() {
    return prevailing.isPresent();
  }

  /** The nodes of a merging cluster arrive one by one, and a store looks smaller until all have. */
  private Optional<ShardTable> findPrevailing(ShardTable own, MembershipView view) {
    StoreCensus census = directory.census();
    return census.isVolatile(own)
            && census.contentOf(own) != Content.EMPTY
            && members.areAllPresentOrEnded(view)
        ? census.findPrevailing(own)
        : Optional.empty();
  }

  private boolean isSizeKnown() {
    List<Long> sizes = directory.conditionOf(directory.self()).orElseThrow().shardBytes();
    return directory.isKnownToWorkers(each -> each.shardBytes().equals(sizes));
  }
}
