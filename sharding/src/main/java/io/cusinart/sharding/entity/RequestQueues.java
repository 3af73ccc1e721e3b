package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A queue of requests for each entity of one type. An entity has one request or one batch in
 * flight, which keeps the order over retries. The next batch consists of the requests that have
 * arrived meanwhile, so none waits for others to come. Thread-safe.
 */
final class RequestQueues {

  private static final int MAX_BATCH_REQUESTS = 1_000;

  private final Executor threads;
  private final int maxRequests;

  /** The requests without a reply. An entity has an entry for as long as its sender runs. */
  private final Map<String, SequencedSet<QueuedRequest<?>>> queues = new HashMap<>();

  private int requests;
  private volatile boolean closed;

  /** Creates empty queues. {@code threads} must not run anything on the calling thread. */
  RequestQueues(Executor threads, int maxRequests) {
    this.threads = threads;
    this.maxRequests = maxRequests;
  }

  /** Adds a request and returns its reply; empty if the limit is reached. */
  <R> Optional<CompletionStage<R>> offer(String id, QueuedRequest<R> request) {
    return add(id, request)
        ? Optional.of(request.reply().whenComplete((_, _) -> remove(id, request)))
        : Optional.empty();
  }

  /** Leaves a tenth of the room to queries, and to callers that cannot wait. */
  synchronized boolean isCrowded() {
    return !closed && requests >= maxRequests - maxRequests / 10;
  }

  private synchronized boolean add(String id, QueuedRequest<?> request) {
    if (requests >= maxRequests) {
      return false;
    }
    boolean idle = !queues.containsKey(id);
    queues.computeIfAbsent(id, _ -> LinkedHashSet.newLinkedHashSet(1)).add(request);
    requests++;
    if (idle) {
      request.markFirst();
      sendNextOrEnd(id);
    }
    return true;
  }

  private synchronized void remove(String id, QueuedRequest<?> request) {
    requireNonNull(queues.get(id)).remove(request);
    requests--;
  }

  private synchronized void sendNextOrEnd(String id) {
    SequencedSet<QueuedRequest<?>> queue = requireNonNull(queues.get(id));
    if (queue.isEmpty()) {
      queues.remove(id);
      return;
    }
    QueuedRequest<?> first = queue.getFirst();
    threads.execute(() -> {
      var _ =
          first
              .whenTimeoutStarted()
              .thenCompose(_ -> send(id, first))
              .whenComplete((_, _) -> sendNextOrEnd(id));
    });
  }

  private <R> CompletionStage<?> send(String id, QueuedRequest<R> first) {
    if (closed) {
      first.expire();
    }
    if (first.reply().isDone() || !first.beginSending()) {
      return CompletableFuture.completedStage(null);
    }
    List<QueuedRequest<R>> batch = beginBatch(id, first);
    return CompletableFuture.completedStage(batch)
        .thenCompose(first.request()::send)
        .whenComplete((_, failure) -> {
          for (QueuedRequest<R> each : batch) {
            if (failure != null) {
              each.reply().completeExceptionally(failure);
            }
            each.endSending();
          }
        });
  }

  /** Returns the first request and those that can join it, all of which count as being sent. */
  @SuppressWarnings("unchecked") // The requests of a batch have one class.
  private <R> List<QueuedRequest<R>> beginBatch(String id, QueuedRequest<R> first) {
    List<QueuedRequest<?>> behind = first.isBatchable() ? requestsBehind(id, first) : List.of();
    if (behind.isEmpty()) {
      return List.of(first);
    }
    var batch = new ArrayList<>(List.of(first));
    for (QueuedRequest<?> each : behind) {
      if (!each.isBatchable() || !first.request().canBatchWith(each.request())) {
        break;
      }
      if (each.beginSending()) {
        batch.add((QueuedRequest<R>) each);
      }
    }
    return List.copyOf(batch);
  }

  private synchronized List<QueuedRequest<?>> requestsBehind(String id, QueuedRequest<?> first) {
    SequencedSet<QueuedRequest<?>> queue = requireNonNull(queues.get(id));
    return queue.size() == 1
        ? List.of()
        : queue.stream().limit(MAX_BATCH_REQUESTS).filter(each -> !each.equals(first)).toList();
  }

  /** Fails the waiting requests as their turns come, instead of sending them. */
  void close() {
    closed = true;
  }
}
