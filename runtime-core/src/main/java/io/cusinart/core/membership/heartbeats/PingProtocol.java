package io.cusinart.core.membership.heartbeats;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The calls by which a node asks a worker to send a heartbeat to a third member. Lasts through all
 * incarnations of a node. Thread-safe.
 */
public final class PingProtocol {

  /** Asks the receiver to send a heartbeat to the member with this incarnation. */
  record PingRequest(long member) {}

  /** Tells whether the member has answered the heartbeat in time. */
  record PingReply(boolean reached) {}

  private static final int MAX_PENDING_CALLS = 256;
  private static final int MAX_BYTES = 64 * 1_024;

  static final PeerProtocol<PingRequest, PingReply> PROTOCOL =
      new PeerProtocol<>(
          "cusinart-ping",
          RecordCodec.of(PingRequest.class),
          RecordCodec.of(PingReply.class),
          new PeerProtocol.Limits(Duration.ofSeconds(5), MAX_PENDING_CALLS, MAX_BYTES, MAX_BYTES));

  private volatile @Nullable PeerClient<PingRequest, PingReply> client;
  private volatile LongFunction<CompletionStage<Boolean>> pinger = _ -> unavailable();

  /** Creates a protocol that is not registered yet. */
  public PingProtocol() {}

  /** Starts to answer requests, and allows calls. The registration ends with the node's port. */
  public void register(Peers peers) {
    client =
        peers.register(
            PROTOCOL, (_, request) -> pinger.apply(request.member()).thenApply(PingReply::new));
  }

  /** Sets the sender of the heartbeats, which belongs to the current incarnation. */
  void setPinger(LongFunction<CompletionStage<Boolean>> newPinger) {
    pinger = newPinger;
  }

  /** Returns whether the helper reaches the member. The stage fails if the helper cannot tell. */
  CompletionStage<Boolean> ask(PeerId helper, long member) {
    PeerClient<PingRequest, PingReply> registered = client;
    return registered == null
        ? unavailable()
        : registered.call(helper, new PingRequest(member)).thenApply(PingReply::reached);
  }

  /** Returns the result of a request that says nothing about the member. */
  static CompletionStage<Boolean> unavailable() {
    return CompletableFuture.failedStage(
        new RuntimeFailure.Unavailable("this node cannot check the member now", Duration.ZERO));
  }
}
