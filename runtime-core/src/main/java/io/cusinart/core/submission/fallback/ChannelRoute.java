package io.cusinart.core.submission.fallback;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.transport.resumption.ChannelLink;
import java.util.Locale;

/**
 * A route over a channel, faster than actor messages. It accepts only tasks within the size limit
 * of the executor's node.
 *
 * <p>If the channel closes during a send, the request takes the fallback if it is small enough.
 * Otherwise it is lost, like a request in transit, which a later status query detects.
 *
 * @param fallback the route without a channel
 */
record ChannelRoute(ChannelLink<Request, Reply> channel, ExecutorRoute fallback)
    implements ExecutorRoute {

  @Override
  public boolean accepts(int bytes) {
    return bytes <= channel.mostSent() && channel.session().accepts(bytes);
  }

  @Override
  public String rejectionReason(int bytes) {
    return bytes > channel.mostSent()
        ? String.format(
            Locale.ROOT,
            "it accepts no task of %d bytes (at most %d); raise cusinart.serialization.max-bytes"
                + " there",
            bytes,
            channel.mostSent())
        : String.format(
            Locale.ROOT,
            "its channel is closed or its send queue is full (cusinart.transport.max-queued-bytes),"
                + " so it accepts no task of %d bytes now",
            bytes);
  }

  @Override
  public void send(Request request) {
    int bytes = RequestCodec.INSTANCE.weigh(request);
    boolean sent = bytes <= channel.mostSent() && channel.session().send(request);
    if (!sent && fallback.accepts(bytes)) {
      fallback.send(request);
    }
  }
}
