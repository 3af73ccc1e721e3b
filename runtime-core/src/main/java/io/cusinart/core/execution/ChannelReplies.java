package io.cusinart.core.execution;

import io.cusinart.core.protocol.OversizedReply;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.transport.resumption.ChannelLink;
import java.time.Duration;
import java.util.Locale;

/**
 * Sends replies over a channel, or through {@code fallback} if the channel is closed. A result
 * above the limit of the submitter is replaced by an error, because sending it would close the
 * channel for all tasks.
 */
record ChannelReplies(ChannelLink<Reply, Request> link, ReplySender fallback)
    implements ReplySender {

  /**
   * Longest wait for a reply to leave this process. Usually it takes far less, even when more
   * threads are ready to run than there are processors.
   */
  private static final Duration MAX_FLUSH_TIME = Duration.ofMillis(500);

  @Override
  public void tell(Reply reply) {
    Reply limited = limitSize(reply);
    if (!link.session().send(limited)) {
      fallback.tell(limited);
    }
  }

  /**
   * Sends a reply if the channel accepts it. Returns false if the channel is closed or its buffer
   * is full.
   */
  boolean offer(Reply reply) {
    return link.session().send(limitSize(reply));
  }

  private Reply limitSize(Reply reply) {
    int bytes = ReplyCodec.INSTANCE.weigh(reply);
    return bytes <= link.mostSent() ? reply : OversizedReply.without(reply, tooLarge(bytes));
  }

  @Override
  public void tellAndFlush(Reply reply) {
    tell(reply);
    awaitSent();
  }

  /** Waits briefly until the replies that the channel has accepted have left this process. */
  void awaitSent() {
    link.channel().awaitSent(MAX_FLUSH_TIME);
  }

  private String tooLarge(int bytes) {
    return String.format(
        Locale.ROOT,
        "the result is %d bytes, and its submitter reads at most %d; raise"
            + " cusinart.serialization.max-bytes there",
        bytes,
        link.mostSent());
  }
}
