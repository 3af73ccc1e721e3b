package io.cusinart.core.execution;

import io.cusinart.core.protocol.ActorMessageLimit;
import io.cusinart.core.protocol.OversizedReply;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.ReplySender;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Sends replies as actor messages. A reply that is too large for one, which would be dropped
 * silently, is deferred until a channel opens, or replaced by an error.
 *
 * @param deferred holds deferred replies; empty if this node has no channels
 */
record ActorReplies(ActorRef<? super Reply> submitter, Optional<DeferredReplies> deferred)
    implements ReplySender {

  @Override
  public void tell(Reply reply) {
    if (deferred.isEmpty() || !deferred.get().deferIfNeeded(this, reply)) {
      tellWithoutChannel(reply);
    }
  }

  /** Tests if an actor message can carry this reply. */
  boolean carries(Reply reply) {
    return ActorMessageLimit.carries(ReplyCodec.INSTANCE.weigh(reply), submitter);
  }

  /** Sends a reply immediately. One that is too large is replaced by an error. */
  void tellWithoutChannel(Reply reply) {
    if (reply instanceof Reply.WithWrites both) {
      submitter.tell(both.report());
      tellWithoutChannel(both.reply());
    } else {
      submitter.tell(carries(reply) ? reply : OversizedReply.without(reply, tooLarge(reply)));
    }
  }

  private static String tooLarge(Reply reply) {
    return String.format(
        Locale.ROOT,
        "the result is %d bytes, and without a channel to its submitter the limit is %d; see"
            + " cusinart.transport.enabled",
        ReplyCodec.INSTANCE.weigh(reply),
        ActorMessageLimit.MOST_BYTES);
  }
}
