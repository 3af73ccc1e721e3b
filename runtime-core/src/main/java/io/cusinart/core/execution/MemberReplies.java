package io.cusinart.core.execution;

import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.transport.resumption.Outage;

/**
 * Sends the replies to the requests that a member has sent over a channel. While the channel is
 * closed or full, they are deferred. Thread-safe.
 */
record MemberReplies(ChannelReplies channel, ActorReplies actor, DeferredReplies deferred)
    implements ReplySender {

  @Override
  public void tell(Reply reply) {
    if (!deferred.hasRepliesTo(reply.key()) && channel.offer(reply)) {
      return;
    }
    boolean needsChannel = !actor.carries(reply) || followsUnacknowledgedResults(reply);
    if (!deferred.add(actor, reply, needsChannel ? Outage.PERMANENT : Outage.LASTING)) {
      actor.tellWithoutChannel(reply);
    }
  }

  /** The submitter takes the results of a batch for lost if its last reply passes them. */
  private boolean followsUnacknowledgedResults(Reply reply) {
    AttemptKey key = reply.key();
    return withoutWrites(reply) instanceof Reply.Finished
        && channel
            .link()
            .session()
            .keeps(kept -> withoutWrites(kept) instanceof Reply.Partial && kept.key().equals(key));
  }

  private static Reply withoutWrites(Reply reply) {
    return reply instanceof Reply.WithWrites both ? both.reply() : reply;
  }

  /** Does not wait for a channel, because the process may be about to end. */
  @Override
  public void tellAndFlush(Reply reply) {
    channel.tellAndFlush(reply);
  }
}
