package io.cusinart.sharding.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which the calls of all callers for one shard are combined: one request is in flight,
 * and what arrives meanwhile goes into the next, in order. So nobody waits for a batch to fill, and
 * calls keep their order, which concurrent commands do not. Thread-safe.
 *
 * @param <Q> the type of a call
 * @param <R> the type of its reply
 */
public final class RequestAccumulator<Q, R> {

  private static final int MAX_WAITING = 100_000;
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private record Call<Q, R>(Q request, int bytes, CompletableFuture<R> reply) {}

  private final Function<List<Q>, CompletionStage<List<R>>> sender;
  private final int fullBytes;
  private final long maxWaitingBytes;
  private final @Nullable BatchCompleter completer;
  private final ArrayDeque<Call<Q, R>> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean sending;

  /**
   * Creates a queue whose callbacks must not block.
   *
   * @param sender never throws, and ends every stage in time; it replies to the first calls, at
   *     least to one, and gets the others again
   * @param fullBytes size from which no further call is added to a request
   */
  public RequestAccumulator(
      Function<List<Q>, CompletionStage<List<R>>> sender, int fullBytes, long maxWaitingBytes) {
    this(sender, fullBytes, maxWaitingBytes, null);
  }

  /**
   * Creates a queue whose callbacks may block, if it has a completer. The sender must then end its
   * stages on threads that may block.
   */
  public RequestAccumulator(
      Function<List<Q>, CompletionStage<List<R>>> sender,
      int fullBytes,
      long maxWaitingBytes,
      @Nullable BatchCompleter completer) {
    this.completer = completer;
    this.sender = sender;
    this.fullBytes = fullBytes;
    this.maxWaitingBytes = maxWaitingBytes;
  }

  /** Sends a call of this size, now or with the next request. */
  public CompletionStage<R> send(Q request, int bytes) {
    var call = new Call<Q, R>(request, bytes, new CompletableFuture<>());
    synchronized (this) {
      if (waiting.size() >= MAX_WAITING || waitingBytes > maxWaitingBytes) {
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

  /** Tests if the queue is half full, so that callers who can wait should leave it to others. */
  public synchronized boolean isCrowded() {
    return waiting.size() >= MAX_WAITING / 2 || waitingBytes > maxWaitingBytes / 2;
  }

  private void start(List<Call<Q, R>> calls) {
    if (calls.isEmpty()) {
      return;
    }
    var requests = new ArrayList<Q>(calls.size());
    calls.forEach(each -> requests.add(each.request));
    var _ =
        sender
            .apply(requests)
            .whenComplete((replies, failure) -> {
              if (failure == null) {
                onReplies(calls, replies);
              } else {
                onFailure(calls, PeerClient.causeOf(failure));
              }
            });
  }

  /** Takes the calls for the next request, beginning with those that the last one left undone. */
  private synchronized List<Call<Q, R>> takeNext(List<Call<Q, R>> undone) {
    var calls = new ArrayList<>(undone);
    for (int bytes = 0; undone.isEmpty() && !waiting.isEmpty() && bytes < fullBytes; ) {
      Call<Q, R> next = waiting.removeFirst();
      calls.add(next);
      bytes += next.bytes;
      waitingBytes -= next.bytes;
    }
    sending = !calls.isEmpty();
    return calls;
  }

  /** Starts the next request first, since a caller's callback may wait for it. */
  private void onReplies(List<Call<Q, R>> calls, List<R> replies) {
    List<Call<Q, R>> next = takeNext(calls.subList(replies.size(), calls.size()));
    if (next.isEmpty()) {
      runSteps(replies.size(), i -> calls.get(i).reply.complete(replies.get(i)));
      return;
    }
    // The start is a step too, because it runs the next callbacks if their reply comes at once.
    runSteps(
        1 + replies.size(),
        step -> {
          if (step == 0) {
            start(next);
          } else {
            calls.get(step - 1).reply.complete(replies.get(step - 1));
          }
        });
  }

  private void runSteps(int count, IntConsumer step) {
    if (completer != null && count > 1) {
      completer.complete(count, step);
    } else {
      for (int i = 0; i < count; i++) {
        step.accept(i);
      }
    }
  }

  /** Fails the waiting calls too, so that none of them waits for a second timeout. */
  private void onFailure(List<Call<Q, R>> calls, Throwable failure) {
    var all = new ArrayList<>(calls);
    synchronized (this) {
      all.addAll(waiting);
      waiting.clear();
      waitingBytes = 0;
      sending = false;
    }
    var notSent = new RuntimeFailure.Unavailable(String.valueOf(failure.getMessage()), RETRY_AFTER);
    runSteps(
        all.size(),
        i -> all.get(i).reply.completeExceptionally(i < calls.size() ? failure : notSent));
  }
}
