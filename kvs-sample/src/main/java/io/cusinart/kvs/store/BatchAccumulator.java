package io.cusinart.kvs.store;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The queue of one shard in which the batches of all callers are combined: one request is under
 * way, and what arrives meanwhile goes into the next, in order. So nobody waits for a batch to
 * fill. Thread-safe.
 */
final class BatchAccumulator {
  private static final int MAX_BATCH_BYTES = 128 * 1_024;
  private static final int MAX_WAITING = 100_000;
  private static final long MAX_WAITING_BYTES = 64L << 20;
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private record Call(StoreBatch batch, int bytes, CompletableFuture<BatchReply> reply) {}

  private final Function<StoreBatch, CompletionStage<BatchReply>> sender;
  private final ArrayDeque<Call> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean sending;

  /** Creates a queue whose sender never throws, and ends every stage in time. */
  BatchAccumulator(Function<StoreBatch, CompletionStage<BatchReply>> sender) {
    this.sender = sender;
  }

  /** Sends a batch that is not atomic and not empty. All batches must have the same limits. */
  CompletionStage<BatchReply> send(StoreBatch batch) {
    var call = new Call(batch, batch.sizeBytes(), new CompletableFuture<>());
    synchronized (this) {
      if (waiting.size() >= MAX_WAITING || waitingBytes > MAX_WAITING_BYTES) {
        return CompletableFuture.failedStage(
            new RuntimeFailure.Unavailable(
                "%d calls of %d bytes wait for one shard; send fewer at once"
                    .formatted(waiting.size(), waitingBytes),
                RETRY_AFTER));
      }
      if (sending) {
        waiting.add(call);
        waitingBytes += call.bytes;
        return call.reply;
      }
      sending = true;
    }
    start(List.of(call));
    return call.reply;
  }

  private void start(List<Call> calls) {
    if (calls.isEmpty()) {
      return;
    }
    var operations = new ArrayList<Operation>(calls.size());
    calls.forEach(each -> operations.addAll(each.batch.operations()));
    sender
        .apply(new StoreBatch(operations, List.of(), false, calls.getFirst().batch.limits()))
        .whenComplete((reply, failure) -> {
          if (failure == null) {
            onReply(calls, reply);
          } else {
            onFailure(calls, StoreClient.causeOf(failure));
          }
        });
  }

  /** Takes the calls for the next request, beginning with those that the last one left undone. */
  private synchronized List<Call> takeNext(List<Call> undone) {
    var calls = new ArrayList<>(undone);
    for (int bytes = 0; undone.isEmpty() && !waiting.isEmpty() && bytes < MAX_BATCH_BYTES; ) {
      Call next = waiting.removeFirst();
      calls.add(next);
      bytes += next.bytes;
      waitingBytes -= next.bytes;
    }
    sending = !calls.isEmpty();
    return calls;
  }

  /** Starts the next request first, since a caller's callback may wait for it. */
  private void onReply(List<Call> calls, BatchReply reply) {
    List<BatchReply> replies =
        reply.results().isEmpty() ? Collections.nCopies(calls.size(), reply) : split(reply, calls);
    start(takeNext(calls.subList(replies.size(), calls.size())));
    for (int i = 0; i < replies.size(); i++) {
      calls.get(i).reply.complete(replies.get(i));
    }
  }

  /** Returns the replies of the calls that were begun: not of all, if the results are large. */
  private static List<BatchReply> split(BatchReply reply, List<Call> calls) {
    var replies = new ArrayList<BatchReply>(calls.size());
    List<OperationResult> results = reply.results();
    for (int from = 0; from < results.size(); ) {
      int to = Math.min(results.size(), from + calls.get(replies.size()).batch.operations().size());
      replies.add(new BatchReply(reply.status(), results.subList(from, to)));
      from = to;
    }
    return replies;
  }

  /** Fails the waiting calls too, so that none of them waits for a second timeout. */
  private void onFailure(List<Call> calls, Throwable failure) {
    List<Call> unsent;
    synchronized (this) {
      unsent = List.copyOf(waiting);
      waiting.clear();
      waitingBytes = 0;
      sending = false;
    }
    var notSent = new RuntimeFailure.Unavailable(String.valueOf(failure.getMessage()), RETRY_AFTER);
    calls.forEach(each -> each.reply.completeExceptionally(failure));
    unsent.forEach(each -> each.reply.completeExceptionally(notSent));
  }
}
