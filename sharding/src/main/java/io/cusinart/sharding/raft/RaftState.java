package io.cusinart.sharding.raft;

/**
 * The state that a member has in every role (paper, figure 2). Not thread-safe.
 *
 * <p>{@code currentTerm}, {@code votedFor} and {@code log} are persistent: the host writes each
 * change before anybody is told of it.
 */
final class RaftState {

  final long id;
  final RaftHost host;
  final RaftSettings settings;
  final RaftLog log;
  final ElectionBackoff backoff = new ElectionBackoff();

  long now;
  long currentTerm;
  long votedFor = RaftMember.NOBODY;
  long commitIndex;
  long lastApplied;

  RaftState(long id, RaftHost host, RaftSettings settings, RaftLog log) {
    this.id = id;
    this.host = host;
    this.settings = settings;
    this.log = log;
  }

  boolean isVoter() {
    return log.configuration().isVoter(id);
  }

  void saveTerm(long term, long candidate) {
    currentTerm = term;
    votedFor = candidate;
    host.saveTerm(term, candidate);
  }

  /** Commits the entries up to an index and applies them (paper, figure 2: rules for servers). */
  void commitThrough(long index) {
    commitIndex = index;
    while (lastApplied < commitIndex) {
      for (LogEntry each : log.read(lastApplied + 1, commitIndex)) {
        host.apply(++lastApplied, each);
      }
    }
  }

  /** Begins after a snapshot. */
  void restore(SnapshotMetadata snapshot) {
    log.replaceBy(snapshot);
    commitIndex = snapshot.index();
    lastApplied = snapshot.index();
    host.restore(snapshot);
  }
}
