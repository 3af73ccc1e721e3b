package io.cusinart.sharding.raft;

import io.cusinart.sharding.raft.LogEntry.Kind;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import io.cusinart.sharding.raft.RaftMessage.AppendReply;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.RaftMessage.SnapshotReply;
import io.cusinart.sharding.raft.RaftMessage.TimeoutNow;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The member while it leads, for one term (paper, figure 2: rules for leaders). Not thread-safe.
 */
final class Leader {

  /** Time for which a follower that is catching up may be silent before its entries are dropped. */
  private static final long MAX_CATCH_UP_SILENCE_MILLIS = 600_000;

  /** Window for entries that are read from the disk, which take memory while they are in flight. */
  private static final int MAX_STORED_APPENDS_IN_FLIGHT = 2;

  private final RaftState state;
  private final RaftLog log;
  private final RaftHost host;
  private final Runnable stepDown;
  private final SortedMap<Long, FollowerProgress> followers = new TreeMap<>();
  private final ReadQueue reads = new ReadQueue();

  /** Index of the first entry of this term; all earlier committed entries are before it. */
  private final long firstIndex;

  private long round;
  private long nextHeartbeat;

  /** Last index that is durable here. */
  private long durableIndex;

  private boolean syncing;
  private boolean steppedDown;

  /**
   * Begins a term.
   *
   * @param stepDown makes the member a follower, which calls {@link #onStepDown}
   */
  Leader(RaftState state, Runnable stepDown) {
    this.state = state;
    this.log = state.log;
    this.host = state.host;
    this.stepDown = stepDown;
    this.firstIndex = log.lastIndex() + 1;
    this.nextHeartbeat = nextHeartbeatTime();
    updateFollowers();
  }

  /** Appends the entry without which nothing of earlier terms can be committed (section 8). */
  void start() {
    append(Kind.NO_OP, List.of(new byte[0]));
  }

  void onStepDown() {
    steppedDown = true;
    reads.fail();
    host.onLeadershipLost();
  }

  @Nullable FollowerProgress progressOf(long member) {
    return followers.get(member);
  }

  boolean isIdle() {
    return reads.isEmpty() && state.commitIndex == log.lastIndex();
  }

  boolean isSendingSnapshot() {
    return followers.values().stream().anyMatch(each -> each.snapshot != null && needsLog(each));
  }

  /** A follower does not reply while it restores a snapshot or applies a long log. */
  private boolean needsLog(FollowerProgress follower) {
    return isLive(follower)
        || (follower.catchingUp && state.now - follower.lastContact <= MAX_CATCH_UP_SILENCE_MILLIS);
  }

  private boolean isLive(FollowerProgress follower) {
    return follower.answeredRound > 0
        && state.now - follower.lastContact <= state.settings.electionMillis();
  }

  /**
   * Returns whether a member replies, and has the latest configuration and an entry of this term.
   */
  boolean isFollowedBy(long member) {
    FollowerProgress follower = followers.get(member);
    return follower != null
        && isLive(follower)
        && follower.matchIndex >= Math.max(firstIndex, log.configurationIndex());
  }

  long leastLiveMatchIndex() {
    return followers.values().stream()
        .filter(this::needsLog)
        .mapToLong(FollowerProgress::matchIndex)
        .min()
        .orElse(log.lastIndex());
  }

  // ---- proposals ----

  /** Appends entries and sends them to the followers. Returns the index of the first. */
  long append(Kind kind, List<byte[]> data) {
    long first = log.lastIndex() + 1;
    List<LogEntry> entries =
        data.stream().map(each -> new LogEntry(state.currentTerm, kind, each)).toList();
    host.append(first, entries);
    log.append(entries);
    if (kind == Kind.CONFIGURATION) {
      updateFollowers();
    }
    followers.values().forEach(this::replicate);
    sync();
    return first;
  }

  /**
   * Changes the members. Refused while an earlier change is not committed (thesis 4.1) and until an
   * entry of this term is (Ongaro, "Bug in single-server membership changes", raft-dev 2015).
   */
  long changeConfiguration(GroupConfiguration next) {
    boolean ready =
        log.termAt(state.commitIndex) == state.currentTerm
            && log.configurationIndex() <= state.commitIndex
            && log.configuration().differsByAtMostOneVoter(next)
            && !next.voters().isEmpty();
    return ready ? append(Kind.CONFIGURATION, List.of(next.encode())) : RaftMember.REFUSED;
  }

  private void updateFollowers() {
    List<Long> members = log.configuration().members();
    followers.keySet().retainAll(members);
    for (long member : members) {
      if (member != state.id) {
        var _ =
            followers.computeIfAbsent(
                member, _ -> new FollowerProgress(member, log.lastIndex() + 1, state.now));
      }
    }
  }

  /** Asks a voter that has all entries to take over (thesis 3.10). */
  boolean transferTo(long member) {
    FollowerProgress target = followers.get(member);
    if (target == null
        || target.matchIndex != log.lastIndex()
        || !log.configuration().isVoter(member)) {
      return false;
    }
    host.send(member, new TimeoutNow(state.currentTerm, state.id));
    return true;
  }

  // ---- reads ----

  /**
   * Reads at the latest committed index, but not before the first entry of this term is committed
   * (thesis 6.4, steps 1 and 2).
   */
  void read(LongConsumer then) {
    boolean idle = reads.isEmpty();
    reads.add(round + 1, Math.max(state.commitIndex, firstIndex), then);
    if (idle) {
      startReadRound();
    }
  }

  /** Sends a heartbeat to each follower that got no message since the latest read arrived. */
  private void startReadRound() {
    for (FollowerProgress each : followers.values()) {
      if (each.sentRound < reads.lastRound()) {
        sendHeartbeat(each);
      }
    }
    completeReads();
  }

  private void completeReads() {
    if (reads.isEmpty()) {
      return;
    }
    long confirmed = majorityOf(FollowerProgress::answeredRound, Long.MAX_VALUE);
    if (reads.complete(confirmed, state.lastApplied) && !reads.isEmpty()) {
      startReadRound();
    }
  }

  // ---- replication ----

  /** Steps down without a majority (thesis 6.2), and sends heartbeats. */
  void tick() {
    long silence = state.now - majorityOf(FollowerProgress::lastContact, state.now);
    long timeout = state.settings.electionMillis();
    boolean expired = silence > timeout * state.backoff.quorumFactor(state.now);
    if (silence > timeout) {
      state.backoff.onSlowMajority(state.now);
    }
    if (expired) {
      stepDown.run();
    } else if (state.now >= nextHeartbeat) {
      nextHeartbeat = nextHeartbeatTime();
      followers.values().forEach(this::sendHeartbeat);
    }
  }

  /** Returns the next multiple of the interval, so that all leaders on a node send together. */
  private long nextHeartbeatTime() {
    int interval = state.settings.heartbeatMillis();
    return (Math.floorDiv(state.now, interval) + 1) * interval;
  }

  /**
   * Sends a message without entries, which the follower answers without waiting for its disk. While
   * other messages are under way, it refers only to what the follower has confirmed, so that it may
   * overtake them. Otherwise it refers to all that was sent, and so reveals a loss.
   */
  private void sendHeartbeat(FollowerProgress follower) {
    if (follower.inFlight() > 0
        && state.now - follower.lastSent < state.settings.electionMillis()) {
      follower.sentRound = ++round;
      sendAfter(
          follower.matchIndex < log.baseIndex() ? 0 : follower.matchIndex, List.of(), follower);
    } else if (follower.nextIndex <= log.baseIndex()) {
      sendSnapshot(follower);
    } else {
      sendEntries(follower, List.of());
    }
  }

  /** Sends a heartbeat to the idle followers that have entries whose commit they do not know. */
  void announceCommit() {
    for (FollowerProgress each : followers.values()) {
      if (each.inFlight() == 0
          && each.nextIndex > log.baseIndex()
          && each.sentCommit < Math.min(state.commitIndex, each.matchIndex)) {
        sendHeartbeat(each);
      }
    }
  }

  /** Gives up the messages under way to a member, because a connection to it was lost. */
  void resendTo(long member) {
    FollowerProgress follower = followers.get(member);
    if (follower != null) {
      follower.restartFrom(log.lastIndex() + 1, round + 1);
      sendHeartbeat(follower);
    }
  }

  /** Sends entries that the follower lacks, as far as its window allows. */
  private void replicate(FollowerProgress follower) {
    int window = follower.probing ? 1 : state.settings.maxAppendsInFlight();
    if (!log.isCached(follower.nextIndex)) {
      window = Math.min(window, MAX_STORED_APPENDS_IN_FLIGHT);
    }
    while (follower.inFlight() < window) {
      if (follower.nextIndex <= log.baseIndex()) {
        if (!follower.snapshotArrived) {
          sendSnapshot(follower);
        }
        return;
      }
      if (follower.nextIndex > log.lastIndex()) {
        return;
      }
      sendEntries(follower, log.slice(follower.nextIndex, state.settings.maxAppendBytes()));
    }
  }

  private void sendEntries(FollowerProgress follower, List<LogEntry> entries) {
    beginRound(follower);
    sendAfter(follower.nextIndex - 1, entries, follower);
    follower.nextIndex += entries.size();
  }

  private void sendAfter(long previous, List<LogEntry> entries, FollowerProgress follower) {
    long previousTerm = previous == 0 ? 0 : log.termAt(previous);
    follower.sentCommit = Math.min(state.commitIndex, previous + entries.size());
    host.send(
        follower.member,
        new AppendEntries(
            state.currentTerm,
            state.id,
            round,
            previous,
            previousTerm,
            state.commitIndex,
            entries));
  }

  private void sendSnapshot(FollowerProgress follower) {
    SnapshotMetadata latest = host.latestSnapshot();
    if (latest == null) {
      throw new IllegalStateException(
          "the log begins at %d without a snapshot".formatted(log.baseIndex() + 1));
    }
    if (!latest.equals(follower.snapshot)) {
      follower.snapshot = latest;
      follower.snapshotOffset = 0;
      follower.snapshotArrived = false;
    }
    follower.probing = true;
    beginRound(follower);
    host.send(
        follower.member,
        new InstallSnapshot(
            state.currentTerm, state.id, round, latest, follower.snapshotOffset, new byte[0]));
  }

  private void beginRound(FollowerProgress follower) {
    round++;
    follower.onSent(round, state.now);
  }

  void onAppendReply(AppendReply reply) {
    FollowerProgress follower = followers.get(reply.from());
    if (follower == null) {
      return;
    }
    boolean awaited = follower.onReply(reply.round(), state.now);
    if (reply.success()) {
      follower.probing &= !awaited;
      onMatch(follower, reply);
    } else if (reply.round() >= follower.firstRound) {
      long next = Math.clamp(reply.index(), 1, log.lastIndex() + 1);
      follower.matchIndex = Math.min(follower.matchIndex, next - 1); // Its log may be deleted.
      follower.catchingUp = true;
      follower.restartFrom(next, round + 1);
    }
    continueWith(follower);
  }

  private void onMatch(FollowerProgress follower, AppendReply reply) {
    if (reply.index() > follower.matchIndex) {
      follower.matchIndex = reply.index();
      follower.snapshot = null;
    }
    follower.nextIndex = Math.max(follower.nextIndex, follower.matchIndex + 1);
    follower.catchingUp &= follower.matchIndex < state.commitIndex;
    advanceCommitIndex();
  }

  void onSnapshotReply(SnapshotReply reply) {
    FollowerProgress follower = followers.get(reply.from());
    if (follower == null) {
      return;
    }
    var _ = follower.onReply(reply.round(), state.now);
    if (follower.snapshot != null && follower.snapshot.index() == reply.index()) {
      follower.catchingUp = true;
      follower.snapshotOffset = reply.offset();
      follower.snapshotArrived = reply.offset() >= follower.snapshot.sizeBytes();
    }
    continueWith(follower);
  }

  private void continueWith(FollowerProgress follower) {
    if (!steppedDown) {
      replicate(follower);
      completeReads();
    }
  }

  // ---- commitment ----

  /** Waits for the leader's own disk, one wait at a time (thesis 10.2.1). */
  private void sync() {
    if (syncing) {
      return;
    }
    syncing = true;
    long written = log.lastIndex();
    host.sync(() -> {
      syncing = false;
      if (steppedDown) {
        return;
      }
      durableIndex = written;
      advanceCommitIndex();
      if (!steppedDown && log.lastIndex() > durableIndex) {
        sync();
      }
    });
  }

  /**
   * Commits what a majority has, if it is of this term: entries of earlier terms are committed with
   * it, never by counting (paper, section 5.4.2).
   */
  private void advanceCommitIndex() {
    long index = majorityOf(FollowerProgress::matchIndex, durableIndex);
    if (index <= state.commitIndex || log.termAt(index) != state.currentTerm) {
      return;
    }
    state.commitThrough(index);
    if (!state.isVoter() && log.configurationIndex() <= state.commitIndex) {
      stepDown.run(); // thesis 4.2.2
    } else {
      completeReads();
    }
  }

  private interface ProgressValue {
    long of(FollowerProgress follower);
  }

  /** Returns what a majority of the voters has reached, with {@code own} as this member's value. */
  private long majorityOf(ProgressValue value, long own) {
    return log.configuration()
        .reachedByMajority(voter -> {
          FollowerProgress follower = followers.get(voter);
          return follower == null ? own : value.of(follower);
        });
  }
}
