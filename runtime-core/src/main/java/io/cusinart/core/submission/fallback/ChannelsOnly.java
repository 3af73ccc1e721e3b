package io.cusinart.core.submission.fallback;

import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.support.mailbox.HoldingQueue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The fallback of a thin client, which has no way to an executor but its channel. Tasks wait while
 * the channel is closed. Thread-safe.
 */
public final class ChannelsOnly implements ExecutorFallback {

  private final HoldingQueue.SharedLimit limit =
      new HoldingQueue.SharedLimit(HoldingRoute.MAX_HELD_BYTES);
  private final long self;

  /** Creates the fallback of the thin client with this incarnation. */
  public ChannelsOnly(long self) {
    this.self = self;
  }

  @Override
  public void setListener(Listener listener) {}

  @Override
  public Optional<ExecutorRef> find(long incarnation) {
    return Optional.of(new HoldingRoute(limit));
  }

  @Override
  public String replyAddress() {
    return ChannelServer.thinReplyAddress(self);
  }

  /** Returns the host unchanged, because only a relay may be able to look it up. */
  @Override
  public CompletionStage<String> lookUp(String host) {
    return CompletableFuture.completedStage(host);
  }

  /** Does nothing, because a client's refused connection is no evidence for the cluster. */
  @Override
  public void reportRefused(ChannelOffer offer) {}
}
