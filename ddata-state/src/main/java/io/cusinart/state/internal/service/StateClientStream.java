package io.cusinart.state.internal.service;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Change;
import io.cusinart.state.internal.protocol.StateOperations.Part;
import io.cusinart.state.internal.protocol.StateOperations.Poll;
import io.cusinart.state.internal.protocol.StateOperations.Subscription;
import io.cusinart.state.internal.worker.WorkerHandleContext;
import io.cusinart.state.internal.worker.WorkerState;
import io.cusinart.state.replica.Replica;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;

/**
 * The subscriptions of one client on a worker. It remembers which parts of each value the client
 * has, and sends only those that differ. Thread-safe.
 */
final class StateClientStream {

  private static final int MAX_SUBSCRIPTIONS = 200_000;

  private final WorkerState state;
  private final long id;
  private final Semaphore wakeUps = new Semaphore(0);
  private final AtomicBoolean ended = new AtomicBoolean();

  /** The values that may have changed. Holds each of them at most once. */
  private final Queue<Watched> changed = new ConcurrentLinkedQueue<>();

  // The following fields, and the parts of each value, are guarded by this object.
  private final Map<Long, Watched> watched = new HashMap<>();
  private int pageBytes;
  private boolean polled = true;
  private boolean closed;

  StateClientStream(WorkerState state, long id) {
    this.state = state;
    this.id = id;
  }

  long id() {
    return id;
  }

  /** Returns a page of changes as soon as there are some, or none after a while. Blocks. */
  List<Change> poll(Poll poll) {
    List<Change> changes = subscribe(poll);
    long deadline = System.nanoTime() + StateClientProtocol.WATCH_TIME.toNanos();
    collect(changes);
    while (changes.isEmpty() && !ended.getAndSet(false) && deadline - System.nanoTime() > 0) {
      StateClientProtocol.awaitWakeUp(wakeUps);
      collect(changes);
    }
    return changes;
  }

  /** Makes the current or next poll return. Never blocks. */
  void endPoll() {
    ended.set(true);
    wakeUps.release();
  }

  private synchronized List<Change> subscribe(Poll poll) {
    if (closed) {
      throw unknown();
    }
    polled = true;
    poll.removed().forEach(this::unsubscribe);
    var refused = new ArrayList<Change>();
    for (Subscription each : poll.added()) {
      if (watched.size() < MAX_SUBSCRIPTIONS) {
        watched.computeIfAbsent(each.id(), _ -> new Watched(each)).onChanged();
      } else {
        refused.add(
            Change.refused(
                each.id(),
                new RuntimeFailure.Invalid(
                    "this client has %d subscriptions, the limit; cancel some"
                        .formatted(MAX_SUBSCRIPTIONS))));
      }
    }
    return refused;
  }

  /** Returns a failure that makes the client start a new stream, and stay with this worker. */
  static RuntimeFailure unknown() {
    return new RuntimeFailure.Invalid("this stream of subscriptions has ended; start a new one");
  }

  private void unsubscribe(long subscription) {
    Optional.ofNullable(watched.remove(subscription)).ifPresent(each -> each.stop.run());
  }

  /** Encoding the parts of a large value would occupy a carrier of virtual threads for too long. */
  private void collect(List<Change> changes) {
    if (!changed.isEmpty()) {
      Stages.join(CompletableFuture.runAsync(() -> fillPage(changes), state.subscriberThreads()));
    }
  }

  private synchronized void fillPage(List<Change> changes) {
    pageBytes = 0;
    for (int left = changed.size(); left > 0 && pageBytes < StateOperations.PAGE_BYTES; left--) {
      Watched next = changed.remove();
      next.queued.set(false);
      if (watched.containsKey(next.id)) {
        try {
          next.nextChange().ifPresent(changes::add);
        } catch (RuntimeFailure.Invalid refused) {
          changes.add(Change.refused(next.id, refused));
          unsubscribe(next.id);
        }
      }
    }
  }

  /** Returns true if the client has polled since the last call. */
  synchronized boolean wasPolled() {
    boolean was = polled;
    polled = false;
    return was;
  }

  synchronized void close() {
    closed = true;
    List.copyOf(watched.keySet()).forEach(this::unsubscribe);
    endPoll();
  }

  /** The bucket that a part was last taken from, and the checksum of the part. */
  private record Sent(WeakReference<Bucket> source, long checksum) {}

  /** The value of one subscription. */
  private final class Watched implements Replica.Listener {
    private final long id;
    private final WorkerHandleContext context;
    private final AtomicBoolean queued = new AtomicBoolean();
    private final Map<Integer, Sent> sent = new HashMap<>();

    /** The rest of a snapshot that has not fitted into one page. */
    private final NavigableMap<Integer, Bucket> unsent = new TreeMap<>();

    private final Runnable stop;

    Watched(Subscription subscription) {
      this.id = subscription.id();
      this.context = StateClientHandler.contextOn(state, subscription.key().toDescriptor());
      this.stop = state.replica().listen(context.location(), this);
    }

    Optional<Change> nextChange() {
      boolean continued = !unsent.isEmpty();
      if (!continued) {
        sent.keySet().forEach(index -> unsent.put(index, Bucket.EMPTY));
        unsent.putAll(Stages.join(snapshot()));
      }
      var parts = new ArrayList<Part>();
      while (!unsent.isEmpty() && pageBytes < StateOperations.PAGE_BYTES) {
        Map.Entry<Integer, Bucket> next = unsent.pollFirstEntry();
        addIfChanged(next.getKey(), next.getValue(), parts);
      }
      if (continued || !unsent.isEmpty()) {
        onChanged();
      }
      return continued || !parts.isEmpty()
          ? Optional.of(new Change(id, parts, !unsent.isEmpty(), ""))
          : Optional.empty();
    }

    private CompletionStage<Map<Integer, Bucket>> snapshot() {
      return context.kind() == StateKind.OR_SET || context.kind() == StateKind.OR_MAP
          ? context.readStoredParts()
          : context.read(bucket -> Map.of(0, bucket));
    }

    private void addIfChanged(int index, Bucket bucket, List<Part> parts) {
      Sent before = sent.get(index);
      if (before != null && before.source().refersTo(bucket)) {
        return;
      }
      Part part = Part.of(index, bucket, context.key());
      var checksum = new CRC32C();
      checksum.update(part.bucket());
      sent.put(index, new Sent(new WeakReference<>(bucket), checksum.getValue()));
      if (before == null || before.checksum() != checksum.getValue()) {
        parts.add(part);
        pageBytes += part.bucket().length;
      }
    }

    @Override
    public void onChanged() {
      if (!queued.getAndSet(true)) {
        changed.add(this);
        wakeUps.release();
      }
    }

    @Override
    public void onClosed() {
      endPoll();
    }
  }
}
