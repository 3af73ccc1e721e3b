package io.cusinart.core.services;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Sends the messages of one protocol to other nodes. Thread-safe; never blocks.
 *
 * <p>Stages complete on event loops, where nothing may block, or on virtual threads if the handler
 * of the protocol {@linkplain PeerHandler#blocks() may block}.
 *
 * <p>The node manages the connections, their limits, the back-off of reconnections, TLS and
 * incarnations.
 *
 * @param <Q> the type of requests and messages
 * @param <R> the type of replies
 */
public interface PeerClient<Q, R> extends Registration {

  /**
   * Calls a peer. A call that was not carried out fails with {@link RuntimeFailure.Unavailable}:
   * the request was not sent, or the peer refused it. A call whose reply was lost or late fails
   * with {@link RuntimeFailure.Indeterminate}. A request that is too large, or that the peer says
   * will never succeed, fails with {@link RuntimeFailure.Invalid}.
   *
   * <p>A call is not carried out if the peer is dead, is not a member or lacks the service, or if
   * too many calls to it are pending.
   *
   * @param timeout time until the reply must be there, including that for opening a connection
   */
  CompletionStage<R> call(PeerId peer, Q request, Duration timeout);

  /** Calls a peer with the timeout of the protocol. */
  CompletionStage<R> call(PeerId peer, Q request);

  /** Calls all other workers that are members; each stage ends independently. */
  Map<PeerId, CompletionStage<R>> broadcast(Q request);

  /**
   * Sends a message that has no reply. Messages to a peer arrive in the order in which they were
   * sent. The first ones wait for about 10 s for the connection to open. Some may be lost, and
   * those to a peer that is not a member are; {@link PeerHandler#onConnected} is called after each
   * gap.
   *
   * <p>The first message opens the connection. Messages wait for it up to the protocol's {@code
   * maxQueuedBytes}.
   *
   * @throws RuntimeFailure.Invalid if the message is too large
   */
  void send(PeerId peer, Q message);

  /**
   * Returns the exception that a stage failed with, without the {@link CompletionException} that
   * dependent stages add.
   */
  static Throwable causeOf(Throwable failed) {
    Throwable cause = failed.getCause();
    return failed instanceof CompletionException && cause != null ? cause : failed;
  }
}
