package io.cusinart.core.actors;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.mailbox.SimulatedTime;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one actor that wait for their replies. Each completes on a thread of its own, so
 * its callbacks may block. Thread-safe.
 */
final class PendingAsks {

  private static final int MAX_PENDING = 100_000;
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private record Ask(PeerId peer, CompletableFuture<?> reply, Registration timer) {}

  private final Scheduler scheduler;
  private final Map<Long, Ask> asks = new LinkedHashMap<>();
  private long lastRequest;

  PendingAsks(Scheduler scheduler) {
    this.scheduler = scheduler;
    // An address that an earlier process of this node has created must match no request.
    this.lastRequest = scheduler.newRandom().nextLong(Long.MAX_VALUE / 2);
  }

  static RuntimeFailure notSent(String reason) {
    return new RuntimeFailure.Unavailable(reason, RETRY_AFTER);
  }

  synchronized long nextRequest() {
    return ++lastRequest;
  }

  /** Returns the future of a new request, which has already failed if too many are pending. */
  synchronized <R> CompletableFuture<R> add(long request, PeerId peer, Duration timeout) {
    CompletableFuture<R> reply =
        scheduler instanceof SimulatedTime time ? time.newFuture() : new CompletableFuture<>();
    if (asks.size() >= MAX_PENDING) {
      reply.completeExceptionally(
          notSent(MAX_PENDING + " requests are pending, the limit; wait for their replies"));
    } else {
      Registration timer = scheduler.after(timeout, () -> expire(request, peer, timeout));
      asks.put(request, new Ask(peer, reply, timer));
    }
    return reply;
  }

  private void expire(long request, PeerId peer, Duration timeout) {
    fail(
        request,
        new RuntimeFailure.Indeterminate(
            "%s has not replied within %s ms".formatted(peer, timeout.toMillis())));
  }

  /** Completes a request with the result of a decoder, unless it has ended. */
  @SuppressWarnings("unchecked") // ReplyTo gives a request and its reply the same type.
  synchronized void complete(long request, Supplier<@Nullable Object> decoder) {
    Ask ask = asks.remove(request);
    if (ask == null) {
      return;
    }
    ask.timer().close();
    scheduler.execute(() -> {
      try {
        ((CompletableFuture<@Nullable Object>) ask.reply()).complete(decoder.get());
      } catch (RuntimeException failure) {
        ask.reply().completeExceptionally(failure);
      }
    });
  }

  void fail(long request, RuntimeFailure failure) {
    complete(
        request,
        () -> {
          throw failure;
        });
  }

  /** Fails the requests to some peers, which may have handled them. */
  synchronized void failAll(Predicate<PeerId> peers, String reason) {
    new LinkedHashMap<>(asks)
        .forEach((request, ask) -> {
          if (peers.test(ask.peer())) {
            fail(
                request,
                new RuntimeFailure.Indeterminate(
                    "%s has not replied: %s".formatted(ask.peer(), reason)));
          }
        });
  }
}
