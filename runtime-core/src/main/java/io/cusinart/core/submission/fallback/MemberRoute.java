package io.cusinart.core.submission.fallback;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.transport.resumption.ChannelLink;
import io.cusinart.core.transport.resumption.Outage;

/**
 * The route of a member to an executor that has channels. It waits for a broken channel as a thin
 * client does, and turns to the executor's actor as the {@link Outage} goes on. A task that is too
 * large for an actor message waits for placement until its timeout. Thread-safe.
 */
final class MemberRoute implements ExecutorRef {

  private final HoldingRoute channels;
  private final ExecutorRef actor;

  /** {@code BRIEF} while the channel is open. Changed only under the lock of this. */
  private volatile Outage outage = Outage.BRIEF;

  // Guarded by this.
  private boolean timing;
  private long closedNanos;

  MemberRoute(HoldingRoute channels, ExecutorRef actor) {
    this.channels = channels;
    this.actor = actor;
  }

  /** No message of a new session can be overtaken, so small tasks need not wait for it. */
  @Override
  public synchronized void expectChannel() {
    timing = false;
    enter(Outage.LASTING);
  }

  @Override
  public synchronized ExecutorRoute routeOver(ChannelLink<Request, Reply> channel) {
    var _ = channels.routeOver(channel);
    timing = false;
    outage = Outage.BRIEF;
    return this;
  }

  @Override
  public void sendHeld() {
    advance(System.nanoTime());
    channels.sendHeld();
  }

  private synchronized void advance(long nowNanos) {
    if (channels.isConnected()) {
      return;
    }
    if (!timing) {
      timing = true;
      closedNanos = nowNanos;
    }
    Outage next = Outage.after(nowNanos - closedNanos);
    if (next != outage && next != Outage.BRIEF) {
      enter(next);
    }
  }

  /** A request that is dropped is lost like one in transit, which a later status query detects. */
  private void enter(Outage next) {
    channels.divert(request -> sendToActor(request) || next == Outage.PERMANENT);
    outage = next;
  }

  private boolean sendToActor(Request request) {
    boolean fits = actor.accepts(RequestCodec.INSTANCE.weigh(request));
    if (fits) {
      actor.send(request);
    }
    return fits;
  }

  @Override
  public boolean accepts(int bytes) {
    return outage == Outage.BRIEF ? channels.accepts(bytes) : actor.accepts(bytes);
  }

  @Override
  public boolean acceptsLater(int bytes) {
    return channels.acceptsLater(bytes);
  }

  @Override
  public boolean overtakesChannel() {
    return outage == Outage.LASTING;
  }

  @Override
  public String rejectionReason(int bytes) {
    return channels.rejectionReason(bytes);
  }

  @Override
  public void send(Request request) {
    if (outage == Outage.BRIEF || !sendToActor(request)) {
      channels.send(request);
    }
  }

  @Override
  public void discard() {
    channels.discard();
  }

  @Override
  public void requestOffer() {
    actor.requestOffer();
  }
}
