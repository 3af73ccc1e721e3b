package io.cusinart.state.internal.service;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A protocol of calls that is served before its service has started. The first call starts the
 * service, which takes over the registration, so that no call is lost. Thread-safe.
 *
 * @param <Q> the type of requests
 * @param <R> the type of replies
 */
final class ReservedProtocol<Q, R> {

  private final PeerProtocol<Q, R> protocol;
  private final AtomicReference<@Nullable PeerHandler<Q, R>> service = new AtomicReference<>();
  private final PeerClient<Q, R> client;

  /**
   * Registers the protocol.
   *
   * @param blocks whether the handler of the service may block
   * @param earlyReply returns the reply to a call that does not need the service
   * @param start starts the service, without blocking
   */
  ReservedProtocol(
      Peers peers,
      PeerProtocol<Q, R> protocol,
      boolean blocks,
      Function<Q, Optional<R>> earlyReply,
      Supplier<CompletionStage<?>> start) {
    this.protocol = protocol;
    this.client =
        peers.register(
            protocol,
            new PeerHandler<>() {
              @Override
              public CompletionStage<R> onRequest(PeerId from, Q request) {
                if (service.get() != null) {
                  return forward(from, request);
                }
                return earlyReply
                    .apply(request)
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() ->
                        start
                            .get()
                            .thenComposeAsync(
                                _ -> forward(from, request), Thread::startVirtualThread));
              }

              @Override
              public boolean blocks() {
                return blocks;
              }
            });
  }

  private CompletionStage<R> forward(PeerId from, Q request) {
    PeerHandler<Q, R> handler = service.get();
    if (handler == null) {
      throw new RuntimeFailure.Unavailable(
          "no service handles the protocol " + protocol.name(), Duration.ofSeconds(1));
    }
    return handler.onRequest(from, request);
  }

  PeerClient<Q, R> client() {
    return client;
  }

  /** Hands the registration to the service; empty for another protocol, or if one has taken it. */
  @SuppressWarnings({"unchecked", "ReferenceEquality"}) // The same protocol has the same types.
  <A, B> Optional<PeerClient<A, B>> takeOver(PeerProtocol<A, B> asked, PeerHandler<A, B> handler) {
    return (Object) asked == protocol && service.compareAndSet(null, (PeerHandler<Q, R>) handler)
        ? Optional.of((PeerClient<A, B>) client)
        : Optional.empty();
  }
}
