package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Fetches all that one other worker has and this replica lacks, by comparing the digests of their
 * buckets. Thread-safe.
 */
final class ReplicaRepair {

  /** Limits the wait for another repair, whose worker may hang. */
  private static final long MAX_WAIT_SECONDS = 5;

  /** A trusted worker that refuses this many calls, in about 4 s, does not run replicated state. */
  private static final int MAX_REFUSALS = 10;

  private final Replica replica;
  private final PeerReplica peer;
  private final Semaphore transfers;
  private final RetryLoop loop = new RetryLoop(this::repair);
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicLong replies = new AtomicLong();
  private final AtomicLong rounds = new AtomicLong();

  /**
   * Creates an idle repair.
   *
   * @param transfers lets one repair read at a time, so that a bucket is not read from each worker
   */
  ReplicaRepair(Replica replica, PeerReplica peer, Semaphore transfers) {
    this.replica = replica;
    this.peer = peer;
    this.transfers = transfers;
  }

  RetryLoop loop() {
    return loop;
  }

  /** Returns the number of buckets and parts that have arrived. */
  long replies() {
    return replies.get();
  }

  /** Returns the number of completed repairs. */
  long rounds() {
    return rounds.get();
  }

  /** Returns whether the worker's state was fetched once, or the worker has none. */
  boolean hasFetched() {
    return rounds() > 0 || refusals.get() >= MAX_REFUSALS;
  }

  /** Starts a repair unless one is in progress, which is repeated if it leaves a gap. */
  void closeGap() {
    if (loop.isIdle() || loop.failure().isPresent()) {
      var _ = loop.request();
    }
  }

  /** Compares and reads the buckets, and returns whether no gap is left. Blocks. */
  boolean repair() {
    ReplicaReply listing = list();
    if (!differing(listing).isEmpty()) {
      boolean acquired = awaitTurn();
      try {
        PeerReplica.callForEach(differing(listing), this::read);
      } finally {
        if (acquired) {
          transfers.release();
        }
      }
    }
    ReceivedChanges received = replica.numbers().from(peer.id().incarnation());
    received.record(0, listing.number());
    rounds.incrementAndGet();
    return !received.hasGap();
  }

  private ReplicaReply list() {
    try {
      return Stages.join(peer.call(BucketDigests.request(replica.slots())));
    } catch (RuntimeFailure.Unavailable refused) {
      refusals.incrementAndGet();
      throw refused;
    }
  }

  private List<BucketSlot> differing(ReplicaReply listing) {
    BitSet unchanged = BucketDigests.unchanged(replica.slots(), listing);
    // A worker without a disk lists no durable bucket, and an earlier release no digest.
    int listed =
        BitSet.valueOf(listing.empty().array()).cardinality()
            + listing.digests().size() / Long.BYTES;
    return replica.slots().stream()
        .limit(peer.upgraded() ? listed : Integer.MAX_VALUE)
        .filter(each -> !unchanged.get(each.id().ordinal()))
        .toList();
  }

  private boolean awaitTurn() {
    try {
      return transfers.tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Merges the worker's version of one bucket. */
  CompletionStage<Void> read(BucketSlot slot) {
    Consumer<ReplicaReply> merge =
        reply -> {
          replies.incrementAndGet();
          replica.merge(slot, BucketWire.read(reply.bucket().array()));
        };
    boolean mayLackDisk = !peer.upgraded() && slot.id().durable();
    return PeerReplica.readInParts(
            mayLackDisk ? peer.transport() : peer::call, ReplicaRequest.read(slot), merge)
        .thenAccept(merge);
  }
}
