package io.cusinart.core.membership.monitoring;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The failure detector of one member. Pure; not thread-safe.
 *
 * <p>The member sends heartbeats to its neighbors on the {@link MonitoringRing}. If one is late, it
 * asks other workers, the <i>helpers</i>, to send a heartbeat too, and finds the neighbor
 * unreachable only if they fail as well (Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent
 * Infection-style Process Group Membership Protocol", DSN 2002). As in Rapid (Suresh et al., ATC
 * 2018), each member has a few fixed monitors, so the time to detect a failure is bounded. In a
 * cluster that is too large for all workers to monitor each other, a member's monitors take turns.
 *
 * <p>A removal needs more evidence, which is collected only if a silence lasts. Every worker then
 * monitors the reported members, and their neighbors monitor all workers, to learn whether they are
 * on the side of the majority.
 *
 * <p>All times are measured on a clock that runs slower while this node is {@linkplain LocalHealth
 * starved}, and that stands still while it is paused.
 */
public final class SwimDetector {
  /** The interval at which {@link #onTick} must be called. */
  public static final Duration TICK = Duration.ofMillis(250);

  private static final int HELPERS = 2;

  /** The intervals that a monitor skips between its heartbeats if the monitors take turns. */
  private static final int SKIPPED_INTERVALS = 2;

  /** The time after its join in which a member that has never answered counts as starting. */
  private static final long RECENT_NANOS = Duration.ofMinutes(1).toNanos();

  /** The messages that the detector sends. Members are identified by their incarnations. */
  public interface Effects {
    /** Sends a heartbeat, whose answer goes to {@link #onAnswer}. */
    void ping(long member);

    /** Asks a helper to send a heartbeat. Its reply, if any, goes to {@link #onHelperReply}. */
    void askHelper(long helper, long member);

    /** Connects to the member's port. The result goes to {@link #onPortProbed}. */
    void probePort(long member);
  }

  /**
   * The cluster as the member knows it.
   *
   * @param reports for each member that other workers report as unreachable, how many do
   * @param suspected the members that this node suspects for other reasons than heartbeats
   * @param fullMesh whether this node must monitor all members and report them without asking
   *     helpers, because the cluster has no worker, or one that decides by these reports alone
   */
  public record View(
      MonitoringRing ring, Map<Long, Integer> reports, Set<Long> suspected, boolean fullMesh) {

    Set<Long> reported() {
      return reports.keySet();
    }

    /** A single report is a bad link or a mistake, for which not all workers need to be asked. */
    boolean isReportedBySeveral(long member) {
      return reports.getOrDefault(member, 0) > 1;
    }
  }

  private final long self;
  private final boolean worker;
  private final Deadlines deadlines;
  private final Effects effects;
  private final LocalHealth health = new LocalHealth(TICK);
  private final Map<Long, MonitoredMember> monitored = new LinkedHashMap<>();

  /** The time from which each member has been reported by several workers without interruption. */
  private final Map<Long, Long> reportedSince = new HashMap<>();

  /** The time at which this node first saw each member. */
  private final Map<Long, Long> knownSince = new HashMap<>();

  private long nowNanos;
  private boolean takesTurns;

  /** Creates the detector of a worker or a client. */
  public SwimDetector(long self, boolean worker, Deadlines deadlines, Effects effects) {
    this.self = self;
    this.worker = worker;
    this.deadlines = deadlines;
    this.effects = effects;
  }

  /** Advances the clock, sends the messages that are due, and returns the current observations. */
  public Evidence onTick(View view, long elapsedNanos) {
    long runningNanos = health.onTick(elapsedNanos);
    nowNanos += view.fullMesh() ? runningNanos : runningNanos / health.multiplier();
    reportedSince.keySet().removeIf(each -> !view.isReportedBySeveral(each));
    view.reported().stream()
        .filter(view::isReportedBySeveral)
        .forEach(each -> reportedSince.putIfAbsent(each, nowNanos));

    takesTurns = !view.fullMesh() && view.ring().isSparse();
    Set<Long> escalated = selectMembers(view);
    for (MonitoredMember member : monitored.values()) {
      judge(member, view, escalated.contains(member.peer().incarnation()));
    }
    for (MonitoredMember member : monitored.values()) {
      send(member, view, escalated.contains(member.peer().incarnation()));
    }
    Set<Long> answering = select(each -> each.isAnswering(nowNanos));
    answering.add(self);
    return new Evidence(
        view.fullMesh(),
        answering,
        select(MonitoredMember::isUnreachable),
        select(each -> each.isOverdue(nowNanos)));
  }

  /** Updates the monitored members, and returns those that are added to prepare a removal. */
  private Set<Long> selectMembers(View view) {
    // Many suspicions at once point to this node's own load, or to a partition that the neighbors
    // reveal too. Heartbeats to all of these members would only add to the load.
    Set<Long> own =
        new HashSet<>(
            view.suspected().size() > MonitoringRing.MONITORS ? Set.of() : view.suspected());
    view.ring()
        .neighbors(each -> !isUnreachable(each, view))
        .forEach(each -> own.add(each.incarnation()));
    boolean allWorkers = own.stream().anyMatch(this::isEscalatedWorker);
    long longNanos = deadlines.escalateAfterNanos() - deadlines.suspectAfter().toNanos();
    boolean allReported =
        worker && reportedSince.values().stream().anyMatch(since -> nowNanos - since >= longNanos);

    var escalated = new HashSet<Long>();
    var wanted = new HashSet<Long>();
    for (RingMember peer : view.ring().successors()) {
      long id = peer.incarnation();
      long since = knownSince.computeIfAbsent(id, _ -> nowNanos);
      if ((allWorkers && peer.worker()) || (allReported && view.isReportedBySeveral(id))) {
        escalated.add(id);
      }
      MonitoredMember known = monitored.get(id);
      boolean needed =
          own.contains(id) || escalated.contains(id) || (known != null && known.isUnreachable());
      if (view.fullMesh() || (needed && (worker || peer.isUpWorker()))) {
        wanted.add(id);
        monitored
            .computeIfAbsent(id, _ -> new MonitoredMember(peer, worker, deadlines, nowNanos))
            .update(peer, nowNanos - since < RECENT_NANOS);
      }
    }
    monitored.keySet().retainAll(wanted);
    if (knownSince.size() > view.ring().successors().size()) {
      knownSince
          .keySet()
          .retainAll(
              view.ring().successors().stream()
                  .map(RingMember::incarnation)
                  .collect(Collectors.toSet()));
    }
    return escalated;
  }

  private boolean isUnreachable(RingMember peer, View view) {
    MonitoredMember known = monitored.get(peer.incarnation());
    return view.reported().contains(peer.incarnation()) || (known != null && known.isUnreachable());
  }

  private boolean isEscalatedWorker(long incarnation) {
    MonitoredMember member = monitored.get(incarnation);
    return member != null
        && member.peer().worker()
        && member.peer().phase() != RingMember.Phase.ENDED
        && member.isEscalated(nowNanos, !takesTurns && health.multiplier() == 1);
  }

  private void judge(MonitoredMember member, View view, boolean urgent) {
    RingMember peer = member.peer();
    if (view.fullMesh() || peer.phase() == RingMember.Phase.ENDED) {
      member.judgeByDeadline(nowNanos);
      return;
    }
    boolean confirmed =
        member.isLate(nowNanos)
            && (view.reported().contains(peer.incarnation())
                || view.ring().successors().stream().noneMatch(each -> mayHelp(each, peer, view)));
    member.judge(
        new MonitoredMember.Context(confirmed, urgent, health.multiplier() == 1), nowNanos);
  }

  private boolean mayHelp(RingMember helper, RingMember subject, View view) {
    return helper.isUpWorker() && !helper.equals(subject) && !isUnreachable(helper, view);
  }

  private void send(MonitoredMember member, View view, boolean urgent) {
    long id = member.peer().incarnation();
    if (member.takePing(nowNanos)) {
      member.onPingSent(health.runningNanos());
      effects.ping(id);
    }
    if (member.takeInquiry(nowNanos)) {
      effects.probePort(id);
      if (!view.fullMesh() && member.needsHelpers(urgent, nowNanos)) {
        askHelpers(member, view);
      }
    }
  }

  /** Asks the helper that has reached the member before, or else the next ones on the ring. */
  private void askHelpers(MonitoredMember member, View view) {
    long id = member.peer().incarnation();
    List<Long> helpers =
        view.ring().successors().stream()
            .filter(each -> mayHelp(each, member.peer(), view) && !isLate(each))
            .map(RingMember::incarnation)
            .toList();
    OptionalLong voucher = member.voucher();
    if (voucher.isPresent() && helpers.contains(voucher.getAsLong())) {
      effects.askHelper(voucher.getAsLong(), id);
      return;
    }
    for (int i = 0; i < Math.min(HELPERS, helpers.size()); i++) {
      effects.askHelper(helpers.get(Math.floorMod(member.nextHelper(), helpers.size())), id);
    }
  }

  private boolean isLate(RingMember peer) {
    MonitoredMember known = monitored.get(peer.incarnation());
    return known != null && known.isLate(nowNanos);
  }

  private Set<Long> select(Predicate<MonitoredMember> wanted) {
    return monitored.values().stream()
        .filter(wanted)
        .map(each -> each.peer().incarnation())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Records that a member has answered a heartbeat. */
  public void onAnswer(long member) {
    MonitoredMember known = monitored.get(member);
    if (known != null) {
      known.awaitedSince().ifPresent(asked -> health.onAnswer(member, asked));
      long restNanos = takesTurns ? SKIPPED_INTERVALS * deadlines.interval().toNanos() : 0;
      // A shorter first rest, which differs among the monitors, spreads their heartbeats.
      known.onAnswer(
          nowNanos,
          known.hasEverAnswered() ? restNanos : Math.floorMod(self ^ member, restNanos + 1));
    }
  }

  /** Records whether a member has answered a helper. */
  public void onHelperReply(long helper, long member, boolean reached) {
    MonitoredMember known = monitored.get(member);
    if (known != null && known.isLate(nowNanos)) {
      known.onHelperReply(helper, reached, nowNanos);
    }
  }

  /** Records the result of a connection to a member's port. */
  public void onPortProbed(long member, PortState found) {
    MonitoredMember known = monitored.get(member);
    if (known != null && known.isLate(nowNanos)) {
      known.onPortProbed(found);
    }
  }

  /** Returns how much slower than normal this node runs: 1 if it is on time, and at most 8. */
  public int slowdown() {
    return health.multiplier();
  }
}
