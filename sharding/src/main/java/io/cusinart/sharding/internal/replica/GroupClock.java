package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.raft.RaftMessage;
import java.util.concurrent.TimeUnit;

/**
 * The time of a group: it goes on from that of the latest command when a leader begins, and stands
 * still while there is none. So it never depends on the clocks of two nodes. Not thread-safe.
 */
public final class GroupClock {

  private final Scheduler scheduler;
  private long startNanos;
  private long startMillis;
  private long heardTerm;
  private long heardMillis;

  /** Term of the last entry of the latest candidate, which outdates times of earlier terms. */
  private long candidateTerm;

  GroupClock(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.startNanos = scheduler.nanoTime();
  }

  /** Goes on from a time, as this node begins to lead, or from a later one that it has heard. */
  void start(long timeMillis) {
    startNanos = scheduler.nanoTime();
    startMillis = Math.max(timeMillis, heardMillis);
  }

  /**
   * Records the time in a message. Leaders send theirs, and voters the latest they have heard, so a
   * new leader continues from a time that no answered query has exceeded.
   */
  void onReceived(ShardRequest.Raft request, long currentTerm) {
    RaftMessage message = request.message();
    if (message.term() < currentTerm) {
      return;
    }
    if (request.isFromLeader() && request.timeMillis() > 0) {
      hear(message.term(), request.timeMillis());
    } else if (message instanceof RaftMessage.RequestVote vote) {
      candidateTerm = vote.lastLogTerm();
    } else if (message instanceof RaftMessage.VoteReply vote && vote.granted()) {
      hear(heardTerm, request.timeMillis());
    }
  }

  /** Returns the time to send with a message, or 0. A leader remembers it for its next term. */
  long onSending(RaftMessage message, boolean leads) {
    if (leads) {
      hear(message.term(), nowMillis());
      return heardMillis;
    }
    return message instanceof RaftMessage.VoteReply && heardTerm >= candidateTerm ? heardMillis : 0;
  }

  /** A later leader overrides an earlier one, whose clock may have run on in isolation. */
  private void hear(long term, long timeMillis) {
    heardMillis = term > heardTerm ? timeMillis : Math.max(heardMillis, timeMillis);
    heardTerm = term;
  }

  long nowMillis() {
    return startMillis + TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - startNanos);
  }
}
