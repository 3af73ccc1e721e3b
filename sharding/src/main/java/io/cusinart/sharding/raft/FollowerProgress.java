package io.cusinart.sharding.raft;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A leader's knowledge of one other member (paper, figure 2: {@code nextIndex} and {@code
 * matchIndex}), and the messages that are under way to it. Not thread-safe.
 */
final class FollowerProgress {

  /** Rounds that are remembered for a member that never replies. */
  private static final int MAX_UNANSWERED = 64;

  final long member;

  long nextIndex;
  long matchIndex;

  /** Time of the last reply. */
  long lastContact;

  /** Time of the latest message that counts for the window. */
  long lastSent;

  /** Latest round that was sent, and the latest one that was answered. */
  long sentRound;

  long answeredRound;

  /** The commit index in the latest message that let the member apply entries. */
  long sentCommit;

  /** First round whose refusals count; earlier messages were given up. */
  long firstRound = 1;

  /** Rounds of the messages under way. A reply to one ends the earlier ones too. */
  private final Queue<Long> unanswered = new ArrayDeque<>();

  /** True until the member has confirmed where its log agrees: one message at a time until then. */
  boolean probing = true;

  /** The snapshot that is being sent, and the offset of its next part. */
  @Nullable SnapshotMetadata snapshot;

  long snapshotOffset;

  /** True while the member has the whole snapshot and installs it. */
  boolean snapshotArrived;

  /** True from a reply that shows missing entries until the member has all committed ones. */
  boolean catchingUp;

  FollowerProgress(long member, long nextIndex, long now) {
    this.member = member;
    this.nextIndex = nextIndex;
    this.lastContact = now;
  }

  long matchIndex() {
    return matchIndex;
  }

  long lastContact() {
    return lastContact;
  }

  long answeredRound() {
    return answeredRound;
  }

  /** Gives up what is under way and goes on from an index. */
  void restartFrom(long index, long nextRound) {
    nextIndex = index;
    firstRound = nextRound;
    unanswered.clear();
    probing = true;
  }

  int inFlight() {
    return unanswered.size();
  }

  void onSent(long round, long now) {
    sentRound = round;
    lastSent = now;
    unanswered.add(round);
    if (unanswered.size() > MAX_UNANSWERED) {
      var _ = unanswered.remove();
    }
  }

  /** Notes a reply. Returns whether its request counted for the window. */
  boolean onReply(long round, long now) {
    lastContact = now;
    answeredRound = Math.max(answeredRound, round);
    if (!unanswered.contains(round)) {
      return false;
    }
    while (!unanswered.isEmpty() && unanswered.element() <= round) {
      var _ = unanswered.remove();
    }
    return true;
  }
}
