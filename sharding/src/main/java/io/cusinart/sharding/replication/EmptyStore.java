package io.cusinart.sharding.replication;

import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.internal.client.ShardRouter;
import io.cusinart.sharding.internal.directory.MemberCondition.Content;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.StoreCensus;
import io.cusinart.sharding.internal.directory.TableAgreement;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * Lets a store without data give way to another one that it meets. It is fenced first, so that it
 * stays empty, and deleted once all its nodes have reported it empty for a while. Not thread-safe.
 */
final class EmptyStore {

  /** Longer than the interval of reports, so that accepted commands show in them. */
  private static final Duration SETTLE_PERIOD = Duration.ofSeconds(2);

  private final TableAgreement agreement;
  private final MemberDirectory directory;
  private final ShardRouter router;
  private final long openedNanos;
  private long unsettledNanos;
  private boolean settling;
  private boolean introduced;

  EmptyStore(TableAgreement agreement, MemberDirectory directory, ShardRouter router, long now) {
    this.agreement = agreement;
    this.directory = directory;
    this.router = router;
    this.openedNanos = now;
  }

  /** Fences or unfences this node's store. Returns the store that is due to replace it. */
  Optional<ShardTable> update(MembershipView view, long now) {
    StoreCensus census = directory.census();
    Optional<ShardTable> own = agreement.agreed().filter(_ -> directory.isWorker());
    Content content = own.map(census::contentOf).orElse(Content.UNKNOWN);
    Optional<ShardTable> superior = own.flatMap(census::findSuperior);
    introduced |=
        content == Content.DATA
            || census.states().keySet().containsAll(view.trustedOthers())
            || now - openedNanos > SETTLE_PERIOD.toNanos();
    router.setFenced(!introduced || superior.isPresent());
    if (!settling) {
      unsettledNanos = now;
    }
    // The other store must know that this one is empty, or both could give way.
    settling =
        superior.isPresent()
            && content == Content.EMPTY
            && directory.isKnownToWorkers(each -> each.content() == Content.EMPTY);
    return superior.filter(_ -> settling && now - unsettledNanos >= SETTLE_PERIOD.toNanos());
  }

  /**
   * Deletes the logs of a closed store. Blocks. The table goes last, so that a crash leaves no
   * replica to a node that could adopt another store. Snapshots stay, since some may hold the data
   * of an earlier store, see {@code SnapshotOwner}.
   */
  static void deleteLogs(Storage storage) {
    storage.logs().stream()
        .sorted(Comparator.comparing(TableAgreement.LOG_NAME::equals))
        .forEach(name -> storage.log(name).delete());
  }
}
