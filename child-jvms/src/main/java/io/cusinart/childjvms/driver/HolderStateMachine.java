package io.cusinart.childjvms.driver;

import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The decisions of one holder about one program with restarts. The holders elect a leader, which
 * runs one attempt while a majority renews its lease. A holder votes for a new leader only when the
 * lease that it has renewed is over, or when the attempt's process is known to have exited. Not
 * thread-safe.
 *
 * <p>The leader adds or removes one holder at a time, and only after a majority has stored the
 * previous change, so the majorities of successive records overlap.
 *
 * <p>The elections and these single-server changes are those of Raft (Ongaro, "Consensus: Bridging
 * Theory and Practice", 2014), with one record in place of the log. Leases are due to Gray and
 * Cheriton (SOSP 1989).
 */
final class HolderStateMachine {

  /** The time between the end of a lease and a vote, in which the old attempt is killed. */
  static final long MARGIN_MILLIS = 5_000;

  private static final long RETRY_MILLIS = 2_000;

  /** The time between the candidacies of the holders, so that they rarely compete. */
  private static final long STAGGER_MILLIS = 1_000;

  /** The rank of the worker of the last attempt, which may be unable to run another one. */
  private static final int LAST_RANK = 5;

  /**
   * The state that must survive a restart of the worker.
   *
   * @param promised the highest term for which this holder has voted, or that it has seen
   */
  record Stored(HolderRecord record, long promised) {
    Stored {
      Objects.requireNonNull(record, "record");
    }
  }

  /**
   * A message to another holder, which always carries the sender's record.
   *
   * @param renewal true if the sender is the leader, and asks to renew its lease
   * @param ballot the term for which the sender asks for a vote; otherwise 0
   */
  record Call(HolderRecord record, boolean renewal, long ballot) {}

  /**
   * The reply to a call.
   *
   * @param granted true if the lease was renewed or the vote was given
   * @param usable false if the sender is leaving the cluster, lacks the program's files, or cannot
   *     store
   */
  record Reply(Stored state, boolean granted, boolean usable) {}

  /** A call to send, with the time from which a renewal counts. */
  record Outgoing(String to, Call call, long sentMillis) {}

  /** The latest renewal by another holder. */
  private record Renewal(long sentMillis, long version, boolean usable) {}

  private final String self;
  private final LongSupplier clock;
  private final InstantSource wallClock;
  private final Consumer<Stored> disk;
  private final Map<String, Renewal> renewals = new HashMap<>();
  private final Set<String> votes = new HashSet<>();

  /** The latest reply of each holder. */
  private final Map<String, Reply> known = new HashMap<>();

  private HolderRecord record;
  private long promised;
  private long highestTerm;
  private long ballot;
  private long heardMillis;
  private long votedMillis;
  private boolean leading;
  private boolean started;
  private boolean storeFailed;
  private long electedMillis;
  private long leaseEndMillis;

  /**
   * Creates a holder that is not the leader. It may have renewed a lease just before a restart, so
   * it waits for a whole lease.
   *
   * @param clock monotonic, in milliseconds
   * @param disk stores the state durably; if it throws, the stored state does not change
   */
  HolderStateMachine(
      String self,
      Stored state,
      LongSupplier clock,
      InstantSource wallClock,
      Consumer<Stored> disk) {
    this.self = self;
    this.clock = clock;
    this.wallClock = wallClock;
    this.disk = disk;
    this.record = state.record();
    this.promised = state.promised();
    this.heardMillis = clock.getAsLong();
    this.votedMillis = heardMillis - RETRY_MILLIS;
  }

  /** Leads the first term, which needs no election because no other worker has the record yet. */
  void leadFirstTerm() {
    lead();
    started = true;
  }

  private void lead() {
    leading = true;
    started = false;
    ballot = 0;
    renewals.clear();
    electedMillis = clock.getAsLong();
    leaseEndMillis = electedMillis + record.leaseMillis();
  }

  HolderRecord record() {
    return record;
  }

  boolean isHolder() {
    return record.holders().contains(self);
  }

  /** Tests if this worker may have to start an attempt, and so needs the program's files. */
  boolean needsFiles() {
    return isHolder() && !record.settled() && !record.isCancelled();
  }

  /** Tests if the program would have too few holders without this worker. */
  boolean isNeeded() {
    return needsFiles() || awaitsReplacement();
  }

  /** A removed holder follows the record until its replacement is added, for at most a lease. */
  private boolean awaitsReplacement() {
    return record.holders().size() < HolderRecord.HOLDERS
        && !record.settled()
        && !record.isCancelled()
        && silenceMillis() < record.leaseMillis();
  }

  /** Returns the time since this holder has last heard of a leader. */
  long silenceMillis() {
    return clock.getAsLong() - heardMillis;
  }

  /** Returns the time for which this worker may still run the attempt; empty if it must not. */
  OptionalLong remainingLeaseMillis() {
    return isLeader() && record.status().runs()
        ? OptionalLong.of(leaseEndMillis - clock.getAsLong())
        : OptionalLong.empty();
  }

  /** A lease that has ended is never renewed, because its process may have been killed. */
  private boolean isLeader() {
    leading &= clock.getAsLong() < leaseEndMillis;
    return leading;
  }

  private List<String> others() {
    return record.holders().stream().filter(each -> !each.equals(self)).toList();
  }

  /** Returns the number of holders that are known to have stored the leader's current record. */
  int countCopies() {
    return 1 + (int) others().stream().filter(this::hasCurrentRecord).count();
  }

  private boolean hasCurrentRecord(String holder) {
    Renewal renewal = renewals.get(holder);
    return renewal != null && renewal.version() == record.version();
  }

  private boolean isCommitted() {
    return isLeader() && countCopies() >= record.majority();
  }

  private void store(HolderRecord newRecord, long newPromised) {
    long term = Math.max(Math.max(promised, newPromised), newRecord.term());
    if (!newRecord.equals(record) || term != promised) {
      try {
        disk.accept(new Stored(newRecord, term));
      } catch (UncheckedIOException failed) {
        storeFailed = true;
        // Renewals for an attempt that has exited would keep the others from taking over.
        leading &= newRecord.status().runs();
        throw failed;
      }
      storeFailed = false;
      record = newRecord;
      promised = term;
    }
  }

  private void adopt(HolderRecord other) {
    HolderRecord before = record;
    store(record.merge(other), promised);
    if (record.isNewerThan(before) || record.settled() != before.settled()) {
      leading = false;
      ballot = 0;
      heardMillis = clock.getAsLong();
    }
  }

  /** Returns the time from which no attempt can rely on this holder. */
  private long freeMillis() {
    return heardMillis + (record.status().runs() ? record.leaseMillis() + MARGIN_MILLIS : 0);
  }

  private boolean mayVote() {
    return isHolder() && !record.settled() && !isLeader() && clock.getAsLong() >= freeMillis();
  }

  /**
   * Returns the calls to send now. Must be called about once a second.
   *
   * @param canRun true if this worker has the files and the room for an attempt
   */
  List<Outgoing> tick(boolean canRun) {
    long nowMillis = clock.getAsLong();
    long asked = 0;
    if (isLeader()) {
      heardMillis = nowMillis;
    } else if (mayVote()
        && nowMillis >= Math.max(freeMillis(), votedMillis + RETRY_MILLIS) + rank() * STAGGER_MILLIS
        && (canRun || !statusAsLeader().runs())) {
      votedMillis = nowMillis;
      votes.clear();
      ballot = Math.max(promised, highestTerm) + 1;
      asked = ballot;
    }
    var call = new Call(record, leading, asked);
    return others().stream()
        .filter(_ -> isHolder() || awaitsReplacement())
        .filter(holder -> !(record.settled() && hasSameRecord(holder)))
        .map(holder -> new Outgoing(holder, call, nowMillis))
        .toList();
  }

  private boolean hasSameRecord(String holder) {
    Reply reply = known.get(holder);
    return reply != null && reply.state().record().equals(record);
  }

  private int rank() {
    if (storeFailed) {
      // Each election that this holder wins in vain postpones the candidacies of the others.
      return 2 * LAST_RANK;
    }
    return record.attempt().worker().equals(self) ? LAST_RANK : record.holders().indexOf(self);
  }

  /** Returns the status that this holder would record if it won an election now. */
  private ProgramStatus statusAsLeader() {
    ProgramStatus last = record.status();
    long nowMillis = wallClock.millis();
    if (record.isCancelled() && !last.hasEnded()) {
      return last.cancelled(-1, record.cancelledBy(), nowMillis);
    }
    ProgramStatus stopped = last.runs() ? last.interrupted(ProgramStatus.CUT_OFF, nowMillis) : last;
    return stopped.hasEnded() ? stopped : stopped.restartedOn(self, nowMillis);
  }

  /** Handles a call of another holder. */
  Reply onCall(Call call, boolean usable) {
    adopt(call.record());
    boolean granted = false;
    if (call.renewal()) {
      granted = isHolder() && call.record().term() == promised;
      if (granted) {
        heardMillis = clock.getAsLong();
        ballot = 0;
      }
    } else if (call.ballot() > promised && mayVote() && !record.isNewerThan(call.record())) {
      store(record, call.ballot());
      votedMillis = clock.getAsLong();
      granted = true;
    }
    return new Reply(new Stored(record, promised), granted, usable);
  }

  /** Returns the reply to a call that this holder could not store. */
  Reply refusal() {
    return new Reply(new Stored(record, promised), false, false);
  }

  /** Handles the reply to a call that this object has returned. */
  void onReply(Outgoing sent, Reply reply) {
    adopt(reply.state().record());
    highestTerm = Math.max(highestTerm, reply.state().promised());
    Call call = sent.call();
    if (!record.holders().contains(sent.to())) {
      return;
    }
    known.put(sent.to(), reply);
    if (reply.state().promised() > record.term()) {
      // That holder has voted in a later term, and would never renew this lease again.
      leading = false;
    }
    if (reply.granted() && call.renewal() && call.record().term() == record.term() && isLeader()) {
      onRenewal(sent.to(), new Renewal(sent.sentMillis(), call.record().version(), reply.usable()));
    } else if (reply.granted() && ballot > promised && call.ballot() == ballot && mayVote()) {
      votes.add(sent.to());
      // A candidate votes for itself last, so one that is cut off can still follow the leader.
      if (votes.size() + 1 >= record.majority()) {
        store(record.next(ballot, record.holders(), statusAsLeader()), ballot);
        heardMillis = clock.getAsLong();
        lead();
      }
    }
  }

  private void onRenewal(String holder, Renewal renewal) {
    renewals.merge(
        holder, renewal, (old, latest) -> old.sentMillis() > latest.sentMillis() ? old : latest);
    // With at most three holders, the leader and any other one are a majority.
    leaseEndMillis = Math.max(leaseEndMillis, renewal.sentMillis() + record.leaseMillis());
    if (record.status().hasEnded() && isCommitted()) {
      store(record.with(record.cancelledBy(), true, false), promised);
      leading = false;
    }
  }

  /** Returns the status of an attempt that this worker must start now, once for each attempt. */
  Optional<ProgramStatus> takeStart() {
    if (started || !record.status().runs() || !isCommitted()) {
      return Optional.empty();
    }
    if (record.isCancelled()) {
      onExit(statusAsLeader());
      return Optional.empty();
    }
    started = true;
    return Optional.of(record.status());
  }

  /**
   * Records that the process of this worker's attempt has exited. Does nothing if the exit is
   * already recorded, or if a later leader has taken over.
   */
  void onExit(ProgramStatus outcome) {
    if (record.status().runs() && record.status().isSameAttempt(outcome)) {
      store(record.next(record.term(), record.holders(), outcome), promised);
      heardMillis = clock.getAsLong();
      // The leader stays only to settle the end.
      leading &= outcome.hasEnded();
    }
  }

  /** Records that a user has cancelled the program. */
  void cancel(String user) {
    if (!record.isCancelled() && !record.settled()) {
      store(record.with(user, false, false), promised);
    }
  }

  /** Records that a user has deleted the program, if it has ended. */
  void delete() {
    store(record.with(record.cancelledBy(), record.settled(), record.settled()), promised);
  }

  /** Returns the other holders that reply and can run the program, if this one is the leader. */
  List<String> usableOthers() {
    return others().stream().filter(each -> replies(each) && isUsable(each)).toList();
  }

  /** Tests if these workers suffice, apart from the holders that have replied as not usable. */
  boolean canContinueOn(List<String> workers) {
    return workers.stream()
            .map(each -> record.holders().contains(each) ? known.get(each) : null)
            .filter(reply -> reply == null || reply.usable())
            .count()
        >= record.majority();
  }

  private boolean isUsable(String holder) {
    Renewal renewal = renewals.get(holder);
    return renewal == null || renewal.usable();
  }

  private long lastRenewalMillis(String holder) {
    Renewal renewal = renewals.get(holder);
    return renewal == null ? electedMillis : renewal.sentMillis();
  }

  private boolean replies(String holder) {
    return clock.getAsLong() - lastRenewalMillis(holder) < record.leaseMillis() / 2;
  }

  /** Tests if this leader should copy the program to a further worker. */
  boolean wantsSpare() {
    return isLeader()
        && started
        && record.status().runs()
        && !record.isCancelled()
        && usableOthers().size() + 1 < HolderRecord.HOLDERS;
  }

  /** Takes the next step, if one is possible now, in replacing a holder with a spare worker. */
  void offerSpare(String spare) {
    if (!wantsSpare() || !isCommitted() || record.holders().contains(spare)) {
      return;
    }
    List<String> holders = record.holders();
    if (holders.size() < HolderRecord.HOLDERS) {
      renewals.put(spare, new Renewal(clock.getAsLong(), 0, true));
      changeHolders(Stream.concat(holders.stream(), Stream.of(spare)).toList());
      return;
    }
    List<String> usable = usableOthers();
    var remaining = new ArrayList<>(others());
    remaining.sort(
        Comparator.<String, Boolean>comparing(usable::contains)
            .thenComparingLong(this::lastRenewalMillis));
    String removed = remaining.removeFirst();
    if (hasCurrentRecord(remaining.getFirst())) {
      changeHolders(holders.stream().filter(each -> !each.equals(removed)).toList());
    }
  }

  private void changeHolders(List<String> holders) {
    store(record.next(record.term(), holders, record.status()), promised);
  }

  /** Returns the status for users, which shows an end only when a majority has stored it. */
  ProgramStatus status() {
    ProgramStatus last = record.status();
    if (record.settled()) {
      return record.deleted() ? last.deleted() : last;
    }
    if (silenceMillis() < record.leaseMillis()) {
      return last.hasEnded() ? last.ending() : last;
    }
    return last.waiting(record.majority(), record.holders());
  }
}
