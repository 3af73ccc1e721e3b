package io.cusinart.core.internal.fallback;

import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.protocol.Request;
import java.util.Optional;

/**
 * The fallback of a thin client, which has no way to an executor but its channel. Tasks wait while
 * the channel is closed. Thread-safe.
 */
public final class ChannelsOnly implements ExecutorFallback {

  private final long self;

  /** Creates the fallback of the thin client with this incarnation. */
  public ChannelsOnly(long self) {
    this.self = self;
  }

  @Override
  public void setListener(Listener listener) {}

  @Override
  public Optional<ExecutorRef> find(long incarnation) {
    return Optional.of(new ClosedChannel());
  }

  @Override
  public String replyAddress() {
    return ChannelServer.thinReplyAddress(self);
  }

  /** Does nothing, because a client's refused connection is no evidence for the cluster. */
  @Override
  public void reportRefused(ChannelOffer offer) {}

  private static final class ClosedChannel implements ExecutorRef {

    @Override
    public boolean accepts(int bytes) {
      return false;
    }

    @Override
    public boolean isOpening() {
      return true;
    }

    @Override
    public String rejectionReason(int bytes) {
      return "its channel is being opened";
    }

    @Override
    public void send(Request request) {}

    @Override
    public boolean isLocal() {
      return false;
    }

    @Override
    public void requestOffer() {}

    @Override
    public void watch() {}

    @Override
    public void register() {}
  }
}
