package io.cusinart.sharding.raft;

import java.util.random.RandomGenerator;

/**
 * The randomized timeout after which a member starts an election (paper, section 5.2). It is short
 * for a while when no leader has to be waited for. Not thread-safe.
 */
final class ElectionTimer {

  /** Pause before the next try to replace a leader that is known to be dead. */
  private static final int MIN_RETRY_MILLIS = 40;

  private static final int MAX_RETRY_MILLIS = 120;

  /** Votes wait for disks, so they get this many times as long as pre-votes. */
  private static final long VOTE_FACTOR = 3;

  private final RaftState state;
  private final RandomGenerator random;
  private final int electionMillis;
  private long started;
  private long timeout;
  private boolean awaitsVotes;
  private long shortUntil = Long.MIN_VALUE;
  private long latestVote;
  private long durableVote;

  ElectionTimer(RaftState state, RandomGenerator random) {
    this.state = state;
    this.random = random;
    this.electionMillis = state.settings.electionMillis();
  }

  void waitForLeader() {
    restart(electionMillis + random.nextLong(electionMillis / 2));
  }

  void waitForVotes(boolean preVote) {
    if (awaitsVotes) {
      state.backoff.onElectionTimeout(state.now);
    }
    int millis =
        state.now < shortUntil
            ? random.nextInt(MIN_RETRY_MILLIS, MAX_RETRY_MILLIS)
            : electionMillis / 6 + random.nextInt(electionMillis / 3 + 1);
    restart(preVote ? millis : VOTE_FACTOR * millis * state.backoff.voteFactor(state.now));
    awaitsVotes = !preVote;
  }

  /** Expires at once, or after the first member has had its tries. */
  void shorten(boolean first) {
    shortUntil = state.now + electionMillis;
    restart(first ? 0 : 2 * MAX_RETRY_MILLIS);
  }

  private void restart(long millis) {
    started = state.now;
    timeout = millis;
    awaitsVotes = false;
  }

  /**
   * Stops the timer while a vote of this member waits for its disk, and then allows the other disks
   * as much time again. With disks that are slower than the timeout, no election would end
   * otherwise.
   *
   * @param then runs when the vote is durable
   */
  void syncVote(Runnable then) {
    long began = state.now;
    long vote = ++latestVote;
    state.host.sync(() -> {
      durableVote = Math.max(durableVote, vote);
      if (started <= began) {
        long waited = state.now - began;
        timeout += waited + Math.min(waited, electionMillis);
      }
      then.run();
    });
  }

  boolean isExpired() {
    return durableVote == latestVote && state.now - started >= timeout;
  }

  /** Returns whether less than the minimum election timeout has passed (thesis 4.2.3). */
  boolean isRecent() {
    return state.now - started < electionMillis;
  }
}
