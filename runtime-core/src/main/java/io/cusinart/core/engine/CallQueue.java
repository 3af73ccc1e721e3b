package io.cusinart.core.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The unanswered calls of one actor on this node. One batch is in flight at a time, which keeps the
 * order, and the calls that arrive meanwhile form the next one, as in Nagle's algorithm (RFC 896).
 * Thread-safe.
 */
final class CallQueue<C extends CallQueue.Call> {
  static final int MAX_BATCH_CALLS = 1_024;
  static final int MAX_BATCH_BYTES = 1 << 20;

  /** A call. Only calls with equal headers travel together. */
  interface Call {
    int size();

    Map<String, String> headers();
  }

  /** A future that completes when this many calls have been removed since the start. */
  private record Barrier(long removed, CompletableFuture<Boolean> reached) {}

  private final Deque<C> calls = new ArrayDeque<>(1);
  private final Deque<Barrier> barriers = new ArrayDeque<>(1);
  private long removed;
  private int batchLimit = MAX_BATCH_CALLS;
  private int sizeAtLastBatch;
  private boolean sending;

  /** Adds a call. Returns true if nothing is being sent, so that the caller must start. */
  synchronized boolean add(C call) {
    calls.add(call);
    boolean idle = !sending;
    sending = true;
    return idle;
  }

  synchronized int size() {
    return calls.size();
  }

  /** Returns the calls to send, which stay in the queue. If there are none, sending has ended. */
  synchronized List<C> nextBatch() {
    var batch = new ArrayList<C>();
    long bytes = 0;
    for (C call : calls) {
      bytes += call.size();
      if (!batch.isEmpty()
          && (batch.size() == batchLimit
              || bytes > MAX_BATCH_BYTES
              || !call.headers().equals(batch.getFirst().headers()))) {
        break;
      }
      batch.add(call);
    }
    sending = !batch.isEmpty();
    sizeAtLastBatch = calls.size();
    return batch;
  }

  /** Returns the calls of the batch in flight, and those that it had no room for. */
  synchronized List<C> queuedAtLastBatch() {
    return calls.stream().limit(sizeAtLastBatch).toList();
  }

  /** Removes the answered calls of a batch. The others are sent again, in a smaller batch. */
  synchronized void removeAnswered(int answered, int sent) {
    batchLimit = Math.min(MAX_BATCH_CALLS, 2 * (answered < sent ? answered : batchLimit));
    for (int i = 0; i < answered; i++) {
      calls.remove();
    }
    onRemoved(answered);
  }

  /** Removes and returns all calls, which ends the sending. */
  synchronized List<C> removeAll() {
    List<C> all = List.copyOf(calls);
    calls.clear();
    sending = false;
    onRemoved(all.size());
    return all;
  }

  /**
   * Returns a future that completes when the present calls have been removed. Callers may only wait
   * for it, because they share it, and because it completes under the lock.
   */
  synchronized CompletableFuture<Boolean> whenAnswered() {
    if (calls.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    long target = removed + calls.size();
    if (barriers.isEmpty() || barriers.getLast().removed() < target) {
      barriers.add(new Barrier(target, new CompletableFuture<>()));
    }
    return barriers.getLast().reached();
  }

  private void onRemoved(int count) {
    removed += count;
    while (!barriers.isEmpty() && barriers.getFirst().removed() <= removed) {
      barriers.remove().reached().complete(true);
    }
  }
}
