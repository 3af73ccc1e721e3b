package io.cusinart.core.submission.fallback;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.support.mailbox.HoldingQueue;
import io.cusinart.core.transport.resumption.ChannelLink;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The route to one executor over its latest channel, which is all that a thin client has.
 * Thread-safe.
 *
 * <p>While the channel is closed or full, new tasks wait for placement. Cancellations are held, and
 * so is a task that was placed just before, because it would otherwise count as lost although it
 * was never sent. Requests that the submitter repeats are dropped, so a status query never
 * overtakes its task.
 */
final class HoldingRoute implements ExecutorRef {

  /** The limit of the held requests of one submitter. */
  static final long MAX_HELD_BYTES = 64L << 20;

  private final HoldingQueue<Request> queue;
  private volatile @Nullable ChannelRoute current;

  HoldingRoute(HoldingQueue.SharedLimit limit) {
    this.queue = new HoldingQueue<>(RequestCodec.INSTANCE::weigh, limit);
  }

  @Override
  public ExecutorRoute routeOver(ChannelLink<Request, Reply> channel) {
    // A request above the limit of the channel is dropped, so that it does not block the queue.
    queue.useChannel(request ->
        RequestCodec.INSTANCE.weigh(request) > channel.mostSent()
            || (queue.isEmpty()
                ? channel.session().send(request)
                : channel.session().sendDelayed(request)));
    current = new ChannelRoute(channel, _ -> {});
    return this;
  }

  @Override
  public boolean accepts(int bytes) {
    ChannelRoute route = current;
    return route != null && queue.isEmpty() && route.accepts(bytes);
  }

  @Override
  public boolean acceptsLater(int bytes) {
    ChannelRoute route = current;
    return route == null || bytes <= route.channel().mostSent();
  }

  /** Returns whether the latest channel is open. */
  boolean isConnected() {
    ChannelRoute route = current;
    return route != null && !route.channel().isClosed();
  }

  /**
   * Offers the held requests and all later ones to another route, until the next channel opens.
   *
   * @param other returns false for a request that must go on waiting
   */
  void divert(Predicate<Request> other) {
    queue.useChannel(other);
  }

  @Override
  public String rejectionReason(int bytes) {
    ChannelRoute route = current;
    return route == null ? "its channel is being opened" : route.rejectionReason(bytes);
  }

  @Override
  public void send(Request request) {
    // A request that is dropped is lost like one in transit, which a later status query detects.
    var _ =
        switch (request) {
          case Request.RunTask _, Request.Cancel _, Request.Recall _, Request.Locate _ ->
              queue.send(request);
          case Request.StatusQuery _, Request.Backlog _ -> queue.trySend(request);
        };
  }

  @Override
  public void sendHeld() {
    if (!queue.isEmpty()) {
      queue.sendHeld();
    }
  }

  @Override
  public void discard() {
    queue.close();
  }
}
