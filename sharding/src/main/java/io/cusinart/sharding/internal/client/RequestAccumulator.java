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
  private final ArrayDeque<Call<Q, R>> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean sending;

  /**
   * Creates a queue.
   *
   * @param sender never throws, and ends every stage in time; it replies to the first calls, at
   *     least to one, and gets the others again
   * @param fullBytes size from which no further call is added to a request
   */
  public RequestAccumulator(
      Function<List<Q>, CompletionStage<List<R>>> sender, int fullBytes, long maxWaitingBytes) {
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
    start(takeNext(calls.subList(replies.size(), calls.size())));
    for (int i = 0; i < replies.size(); i++) {
      calls.get(i).reply.complete(replies.get(i));
    }
  }

  /** Fails the waiting calls too, so that none of them waits for a second timeout. */
  private void onFailure(List<Call<Q, R>> calls, Throwable failure) {
    List<Call<Q, R>> unsent;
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
