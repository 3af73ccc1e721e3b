package io.cusinart.core.execution;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.support.mailbox.HoldingQueue;
import io.cusinart.core.transport.resumption.ChannelLink;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the replies to one thin client over its latest channel, and holds them in order while that
 * channel is closed or full. Thread-safe.
 *
 * <p>A reply beyond the limit is dropped. The client asks for the status of its attempts regularly,
 * and is then told that the attempt is {@link Reply.Missing missing}.
 */
final class HeldReplies implements ReplySender {

  private static final Logger LOG = LoggerFactory.getLogger(HeldReplies.class);

  private final long client;
  private final HoldingQueue<Reply> queue;
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile @Nullable ChannelReplies current;

  /** Creates the sender for the client with this incarnation, without a channel. */
  HeldReplies(long client, HoldingQueue.SharedLimit limit) {
    this.client = client;
    this.queue = new HoldingQueue<>(ReplyCodec.INSTANCE::weigh, limit);
  }

  /** Uses a new channel. Closes the previous one, whose end this node may not have noticed. */
  synchronized void useChannel(ChannelLink<Reply, Request> link) {
    ChannelReplies previous = current;
    var next = new ChannelReplies(link, this);
    current = next;
    queue.useChannel(next::offer);
    if (previous != null) {
      previous.link().close();
    }
  }

  @Override
  public void tell(Reply reply) {
    if (!queue.send(reply) && !warned.getAndSet(true)) {
      LOG.warn(
          "Replies to client [{}] are dropped, and their attempts count as lost: the client does"
              + " not read them, and cusinart.serialization.max-bytes of replies are already held",
          Long.toHexString(client));
    }
  }

  @Override
  public void tellAndFlush(Reply reply) {
    tell(reply);
    ChannelReplies channel = current;
    if (channel != null) {
      channel.awaitSent();
    }
  }

  /** Sends the held replies that the channel accepts now. */
  void sendHeld() {
    if (!queue.isEmpty()) {
      queue.sendHeld();
    }
  }

  /** Tests if no reply is held. */
  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Closes the channel, and drops the held replies and all later ones. */
  synchronized void close() {
    queue.close();
    ChannelReplies last = current;
    if (last != null) {
      last.link().close();
    }
  }
}
