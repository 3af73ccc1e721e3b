package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.EntryKey;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The current version of a bucket, with the batches of changes that wait to be sent. Thread-safe.
 */
final class BucketSlot {

  private final BucketId id;
  private final Replica replica;
  private final Map<Consistency, Batch> waiting = new HashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Bucket bucket = Bucket.EMPTY;

  /** Completes when the content was read from disk; immediately for a bucket in memory. */
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();

  /** Completes when the bucket may be used: after it was loaded and fetched from other nodes. */
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  /** Set when a caller waits for this bucket, which is then fetched ahead of others. */
  private final AtomicBoolean wanted = new AtomicBoolean();

  /**
   * Highest number among this replica's own dots when the bucket was opened. Dots up to this number
   * were created by earlier runs.
   */
  private volatile long floor;

  /**
   * Guards changes of the next two fields. An event loop may wait for it, so it is never held
   * during a user's update or a join.
   */
  private final Object commits = new Object();

  /** The changes of this node that are not in the log yet. */
  private volatile @Nullable Bucket unsent;

  /** The failure of all updates, once the replica is closed. */
  private @Nullable RuntimeFailure closed;

  private final AtomicLong sweepMillis = new AtomicLong(Long.MAX_VALUE);
  private final BiConsumer<EntryKey, DotStore> planSweep = this::planSweep;

  /** Set once the bucket has held a count that expires. Guarded by the lock. */
  private boolean hasExpiringCounts;

  private final RestoredCounts restored = new RestoredCounts();

  /** Refers to its bucket weakly, so that the values of an old version are freed. */
  private record Digest(WeakReference<Bucket> of, long value) {}

  private volatile @Nullable Digest digest;

  /** Creates an empty slot of a replica, which is told each change with the slot locked. */
  BucketSlot(BucketId id, Replica replica) {
    this.id = id;
    this.replica = replica;
    if (!id.durable()) {
      loaded.complete(null);
    }
  }

  CompletableFuture<Void> loaded() {
    return loaded;
  }

  /** Completes when all these buckets were loaded from disk. */
  static CompletableFuture<Void> allLoaded(List<BucketSlot> slots) {
    return CompletableFuture.allOf(
        slots.stream().map(BucketSlot::loaded).toArray(CompletableFuture<?>[]::new));
  }

  /** Completes with the whole bucket once it was loaded from disk. */
  CompletionStage<Bucket> whole() {
    return loaded.thenApply(_ -> bucket);
  }

  CompletableFuture<Void> opened() {
    return opened;
  }

  /** Allows the use of the bucket by the replica with this id. */
  void open(long replicaId) {
    if (!opened.isDone()) {
      floor = bucket.context().last(replicaId);
      opened.complete(null);
    }
  }

  /**
   * Records that a caller waits for this bucket. Returns true only for the first caller that finds
   * the bucket closed.
   */
  boolean markWanted() {
    return !opened.isDone() && !wanted.getAndSet(true);
  }

  long floor() {
    return floor;
  }

  BucketId id() {
    return id;
  }

  Bucket bucket() {
    return bucket;
  }

  /**
   * Returns whether a change with this consistency must be confirmed by the disk or by other nodes.
   */
  boolean needsConfirmation(Consistency level) {
    return id.durable() || !(level instanceof Consistency.Local);
  }

  /** Returns whether the bucket has neither entries nor a causal context. */
  boolean isEmpty() {
    return bucket.context().replicas() == 0;
  }

  long digest() {
    Bucket now = bucket;
    Digest known = digest;
    if (known == null || !known.of().refersTo(now)) {
      known = new Digest(new WeakReference<>(now), BucketDigests.of(now));
      digest = known;
    }
    return known.value();
  }

  private void planSweep(EntryKey key, DotStore store) {
    long due = BucketSweep.dueTimeOf(key, store);
    hasExpiringCounts |= due != Long.MAX_VALUE && DeltaBuilder.isCounter(key);
    sweepAt(due);
  }

  RestoredCounts restored() {
    return restored;
  }

  boolean mayHaveExpiringCounts() {
    return hasExpiringCounts;
  }

  /** Makes the bucket due for a sweep at this time, if not earlier. */
  void sweepAt(long millis) {
    if (millis < sweepMillis.get()) {
      sweepMillis.accumulateAndGet(millis, Math::min);
    }
  }

  /** Returns whether a sweep is due, which the caller must then make. */
  boolean takeSweep(long nowMillis) {
    return sweepMillis.get() <= nowMillis
        && opened.isDone()
        && sweepMillis.getAndSet(Long.MAX_VALUE) <= nowMillis;
  }

  /** Adds a change that is already merged to those that are sent to other workers. */
  void addUnsent(Bucket delta) {
    lock.lock();
    try {
      setUnsent(delta, joinUnsent(delta));
    } finally {
      lock.unlock();
    }
  }

  /** Also has both buckets remember their sizes, which the log reads. Requires the lock. */
  private Bucket joinUnsent(Bucket delta) {
    Bucket earlier = unsent;
    Bucket all = earlier == null ? delta : earlier.join(delta);
    var _ = delta.bytes();
    var _ = all.bytes();
    return all;
  }

  /** The log may have taken the earlier changes since {@link #joinUnsent}. */
  private void setUnsent(Bucket delta, Bucket all) {
    synchronized (commits) {
      if (unsent == null) {
        unsent = delta;
        replica.log().add(this);
      } else {
        unsent = all;
      }
    }
  }

  Bucket takeUnsent() {
    synchronized (commits) {
      Bucket taken = Objects.requireNonNullElse(unsent, Bucket.EMPTY);
      unsent = null;
      return taken;
    }
  }

  /** Fails all further updates, including one that is running. */
  void close(RuntimeFailure why) {
    synchronized (commits) {
      closed = why;
    }
    opened.completeExceptionally(why);
  }

  private <R> R locked(Supplier<R> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Runs {@code work} with the lock held, unless another thread holds the lock. Does not wait for
   * the lock, because a user's update may hold it for long.
   *
   * @return whether it was run
   */
  boolean tryNow(Runnable work) {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      work.run();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Merges a bucket that this replica sends or numbers itself, and returns the result. */
  Bucket join(Bucket news) {
    return join(news, StateToken.NONE);
  }

  /** Merges a bucket that the store has read from the disk, or later received by gossip. */
  Bucket joinFromStore(Bucket news) {
    return join(news, loaded.isDone() ? ChangeDependencies.UNKNOWN : StateToken.NONE);
  }

  /** Merges a bucket that comes from these changes, and returns the result. */
  Bucket join(Bucket news, StateToken sources) {
    if (news.context().replicas() == 0) {
      return bucket;
    }
    return locked(() -> {
      Bucket before = bucket;
      Bucket next = before.join(news);
      if (!next.isSameObject(before)) {
        replica.numbers().onMerged(sources);
        bucket = next;
        news.forEach(planSweep);
        replica.onChanged(this, news);
      }
      replica.onMerged(this, before, news);
      return bucket;
    });
  }

  /**
   * The outcome of an update.
   *
   * @param batch the batch that contains the change; empty if nothing changed, or needs
   *     confirmation
   * @param isNew whether the batch was created by this update, so that the propagator has to be
   *     notified
   */
  record QueuedUpdate<R>(R result, Optional<Batch> batch, boolean isNew) {}

  /**
   * Runs an update and adds its changes to the batch with this consistency.
   *
   * @param check receives the changed bucket if it has grown; may throw to cancel the update
   */
  <R> QueuedUpdate<R> update(
      DeltaBuilder.Author author,
      Consistency level,
      Function<DeltaBuilder, R> update,
      Consumer<Bucket> check) {
    return locked(() -> change(author, level, update, check));
  }

  private <R> QueuedUpdate<R> change(
      DeltaBuilder.Author author,
      Consistency level,
      Function<DeltaBuilder, R> update,
      Consumer<Bucket> check) {
    var builder = new DeltaBuilder(bucket, author);
    R result = update.apply(builder);
    Bucket delta = restored.addRemovalsTo(builder.delta());
    Bucket next = bucket.join(delta);
    if (next.isSameObject(bucket)) {
      return new QueuedUpdate<>(result, Optional.empty(), false);
    }
    if (next.bytes() > bucket.bytes()) {
      check.accept(next);
    }
    Bucket toConfirm = level instanceof Consistency.Local ? Bucket.EMPTY : toConfirm(delta, next);
    Bucket allUnsent = joinUnsent(delta);
    synchronized (commits) {
      if (closed != null) {
        throw closed;
      }
      // A thread that sees the new version must also see its number.
      setUnsent(delta, allUnsent);
      bucket = next;
    }
    delta.forEach(planSweep);
    replica.onChanged(this, delta);
    return needsConfirmation(level)
        ? queue(result, toConfirm, level)
        : new QueuedUpdate<>(result, Optional.empty(), false);
  }

  /**
   * Returns the whole next bucket if a delta removes an entry, or declares a name as empty. The
   * delta names only the latest writes, so a worker that lacks those would keep the values that
   * they have replaced.
   */
  private Bucket toConfirm(Bucket delta, Bucket next) {
    return removesEntry(delta, next) ? next : delta;
  }

  private boolean removesEntry(Bucket delta, Bucket next) {
    int sizeWithoutRemovals = bucket.size();
    boolean emptied = false;
    for (int i = 0; i < delta.size(); i++) {
      emptied |= delta.keyAt(i).isDeclaration();
      sizeWithoutRemovals += bucket.get(delta.keyAt(i)).isEmpty() ? 1 : 0;
    }
    return emptied || next.size() < sizeWithoutRemovals;
  }

  /** Queues the whole bucket to be confirmed with this consistency. */
  <R> QueuedUpdate<R> queueWhole(R result, Consistency level) {
    return locked(
        () -> queue(result, level instanceof Consistency.Local ? Bucket.EMPTY : bucket, level));
  }

  private <R> QueuedUpdate<R> queue(R result, Bucket delta, Consistency level) {
    // A batch that has timed out is replaced, not extended. Its changes are not lost, because they
    // are in the bucket.
    Optional<Batch> before =
        Optional.ofNullable(waiting.get(level)).filter(each -> !each.done().isDone());
    boolean whole = delta.isSameObject(bucket);
    Batch batch =
        before
            .map(each -> each.with(delta, whole))
            .orElseGet(() -> new Batch(delta, whole, level, replica.deadlines().newResult(level)));
    waiting.put(level, batch);
    return new QueuedUpdate<>(result, Optional.of(batch), before.isEmpty());
  }

  /**
   * Adds all dots of earlier runs of this replica to the causal context, which closes its gaps. May
   * be called only when this node knows every write of those runs.
   */
  void markSeenUpTo(long replicaId, long floor) {
    var all = CausalContext.NONE.with(new CausalContext.Range(replicaId, 1, floor));
    var _ = locked(() -> bucket = bucket.withContext(all));
  }

  /** Removes and returns the waiting batches that need confirmation by other nodes. */
  List<Batch> takeReplicatedBatches() {
    return locked(() -> {
      List<Batch> taken =
          waiting.values().stream()
              .filter(each -> !(each.level() instanceof Consistency.Local))
              .toList();
      taken.forEach(each -> waiting.remove(each.level()));
      return taken;
    });
  }

  /** Returns whether a batch with this consistency waits to be sent. */
  boolean hasWaitingBatch(Consistency level) {
    return locked(() -> waiting.containsKey(level));
  }

  /** Removes and returns the waiting batch with this consistency, to be sent. */
  Optional<Batch> takeBatch(Consistency level) {
    return locked(() -> Optional.ofNullable(waiting.remove(level)));
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  /** Gives sets of slots the same order in each JVM, so that a simulation repeats. */
  @Override
  public int hashCode() {
    return id.ordinal();
  }
}
