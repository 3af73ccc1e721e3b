package io.cusinart.state.replica;

import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.PeerClient;
import io.cusinart.state.crdt.Bucket;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/**
 * Obtains the confirmations that calls wait for during one incarnation: from the disk through the
 * store, and from other workers directly. Thread-safe.
 */
final class ClusterPropagator implements ChangePropagator {

  /**
   * All workers ask each other when a starting cluster reaches its majority. If they gave up and
   * asked again after a short time, busy workers would never catch up.
   */
  static final Duration LISTING_TIMEOUT = Duration.ofSeconds(20);

  /** Sends requests to the replicas of other workers, like {@link PeerReplicaClient#ask}. */
  interface PeerRequester {

    /** Completes when enough workers have replied. */
    CompletionStage<Void> ask(
        ReplicaRequest request,
        IntUnaryOperator needed,
        Duration patience,
        Consumer<ReplicaReply> heard);

    /** Completes when enough workers have merged a delta, and stored it if it is durable. */
    default CompletionStage<Void> write(
        int ordinal, Bucket delta, StateToken sources, IntUnaryOperator needed, Duration patience) {
      return ask(
          new ReplicaRequest(ordinal, BucketWire.bytes(delta), sources), needed, patience, _ -> {});
    }
  }

  private final Replica replica;
  private final BucketStore store;
  private final PeerRequester peers;
  private final Supplier<Quorum> quorum;
  private final BucketFetcher fetches;

  /** Keys with a batch in flight. Later changes are collected and sent together. */
  private final Set<BatchKey> inFlight = ConcurrentHashMap.newKeySet();

  /** The calls that wait for other workers or for the disk. */
  private final Set<CompletableFuture<Void>> pending;

  ClusterPropagator(
      Replica replica,
      BucketStore store,
      PeerRequester peers,
      Supplier<Quorum> quorum,
      Set<CompletableFuture<Void>> pending) {
    this.replica = replica;
    this.store = store;
    this.peers = peers;
    this.quorum = quorum;
    this.pending = pending;
    this.fetches = new BucketFetcher(replica.executor(), this::ask);
  }

  @Override
  public void propagate(BucketSlot slot, Consistency level) {
    if (level instanceof Consistency.Local) {
      store.write(slot);
    } else {
      var key = new BatchKey(slot, level);
      takeNextBatch(key).ifPresent(batch -> confirm(key, batch));
    }
  }

  /**
   * Returns the next batch and marks its key as in flight; empty if there is none or another is in
   * flight.
   */
  private Optional<Batch> takeNextBatch(BatchKey key) {
    while (inFlight.add(key)) {
      Optional<Batch> batch = key.slot().takeBatch(key.level());
      if (batch.isPresent()) {
        return batch;
      }
      inFlight.remove(key);
      // A caller that queued a batch in the meantime did not send it, because the key was still
      // marked as in flight.
      if (!key.slot().hasWaitingBatch(key.level())) {
        return Optional.empty();
      }
    }
    return Optional.empty();
  }

  /** Marks a batch as no longer in flight and returns the next one. */
  private Optional<Batch> takeBatchAfter(BatchKey key) {
    inFlight.remove(key);
    return takeNextBatch(key);
  }

  /**
   * Fails the waiting batches that too few workers can confirm now. Those in flight may still be
   * confirmed.
   */
  void onMembershipChanged() {
    Quorum now = quorum.get();
    for (BatchKey key : inFlight) {
      now.shortage(key.level())
          .ifPresent(why ->
              key.slot()
                  .takeBatch(key.level())
                  .ifPresent(batch -> failBatch(key.slot(), batch, why)));
    }
  }

  private void failBatch(BucketSlot slot, Batch batch, String why) {
    var _ = replica.store(slot);
    batch.done().completeExceptionally(ConsistencyTimeouts.indeterminate(why));
  }

  private void confirm(BatchKey key, Batch batch) {
    BucketSlot slot = key.slot();
    CompletionStage<Void> here = replica.store(slot);

    // Continues on another thread than the event loop that has read the reply, because a user's
    // update may hold the bucket's lock.
    CompletionStage<Void> confirmed =
        peers
            .write(
                slot.id().ordinal(),
                batch.delta(),
                batch.whole() ? replica.numbers().sources() : replica.numbers().own(),
                reachOf(batch.level()),
                ConsistencyTimeouts.timeoutOf(batch.level()))
            .whenCompleteAsync(
                (_, _) -> takeBatchAfter(key).ifPresent(next -> confirm(key, next)),
                replica.executor())
            .thenCompose(_ -> here);
    completeWhenDone(
        batch.done(),
        confirmed,
        failed -> ConsistencyTimeouts.indeterminate(String.valueOf(failed.getMessage())));
  }

  @Override
  public void fetch(BucketSlot slot, Consistency level, CompletableFuture<Void> done) {
    completeWhenDone(
        done,
        fetches.fetch(new BatchKey(slot, level)),
        failed -> ConsistencyTimeouts.unavailable(level, String.valueOf(failed.getMessage())));
  }

  @Override
  public CompletionStage<BitSet> findUnchanged(Consistency level) {
    var replies = new ConcurrentLinkedQueue<ReplicaReply>();
    return peers
        .ask(BucketDigests.request(replica.slots()), reachOf(level), LISTING_TIMEOUT, replies::add)
        .thenApply(_ -> {
          var everywhere = new BitSet();
          everywhere.set(0, 2 * BucketId.COUNT);
          replies.forEach(each -> everywhere.and(BucketDigests.unchanged(replica.slots(), each)));
          return everywhere;
        });
  }

  private CompletionStage<Void> ask(BatchKey key) {
    return peers.ask(
        ReplicaRequest.read(key.slot()),
        reachOf(key.level()),
        ConsistencyTimeouts.timeoutOf(key.level()),
        answer -> {
          if (answer.spread()) {
            replica.spread().onReported(key.slot().id().ordinal());
          }
          replica.merge(key.slot(), BucketWire.read(answer.bucket().array()), answer.sources());
        });
  }

  private IntUnaryOperator reachOf(Consistency level) {
    return there -> quorum.get().requiredPeers(level, there);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // a future equals itself alone
  private void completeWhenDone(
      CompletableFuture<Void> done,
      CompletionStage<Void> confirmed,
      Function<Throwable, RuntimeException> why) {
    pending.add(done);
    var _ =
        confirmed.whenComplete((_, failed) -> {
          pending.remove(done);
          if (failed == null) {
            done.complete(null);
          } else {
            done.completeExceptionally(why.apply(PeerClient.causeOf(failed)));
          }
        });
  }

  @Override
  public Optional<RuntimeException> rejection(Consistency level) {
    return level instanceof Consistency.Local ? Optional.empty() : quorum.get().rejection(level);
  }

  @Override
  public String timeoutReason() {
    return "no reply in time";
  }

  /** Stops the store and fails all waiting calls. */
  void close() {
    store.close();
    var why = ConsistencyTimeouts.indeterminate("this node is no longer a member of its cluster");
    List.copyOf(pending).forEach(each -> each.completeExceptionally(why));
  }
}
