package io.cusinart.core.membership;

import io.cusinart.core.membership.ReachabilityGraph.Vertex;
import io.cusinart.core.membership.ReachabilityGraph.Vote;
import io.cusinart.core.membership.monitoring.Evidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which members one node marks as down. Pure; not thread-safe.
 *
 * <p>A clean partition is resolved by the keep-majority rule, with the same result as in Pekko's
 * split-brain resolver. Unlike there, a bad link removes only one of its ends, and reports by or
 * about clients have no effect on workers.
 *
 * <p>A node removes other workers and stays a member only if it reaches a majority directly. Two
 * such nodes have a neighbor in common that relays their gossip, so they remain one cluster. A
 * decision takes effect after it has been unchanged for long enough that all reports have arrived.
 *
 * <p>Each member has only a few monitors, so the absence of a report proves nothing. A node
 * therefore acts on its own {@link Evidence}: it removes only members that it has missed itself for
 * long enough, and only while a majority answers it. While the cluster has workers with another
 * failure detector or resolver, all members monitor each other and decide as early as those workers
 * do.
 */
final class DowningPolicy {

  /** Limits the time counted between two calls, because a paused process has an outdated view. */
  private static final Duration MAX_STEP = Duration.ofSeconds(1);

  /** The reason for a decision, with its delay as a percentage of {@code stable-after}. */
  enum Reason {
    UNREACHABLE(100, "unreachable from the majority of workers"),
    MINORITY(100, "partitioned from the majority of workers"),
    /** Precedes Pekko's resolver on the nodes that use it, which would remove both ends. */
    BAD_LINK(50, "one end of a bad link; check the network"),
    /** Leaves time for gossip to reach a client with Pekko's resolver before that acts. */
    BAD_CLIENT_LINK(30, "a client with a bad link to a worker; check the network"),
    /** The silent end may have crashed, which the other workers are about to report. */
    ONE_WAY_LINK(200, "one end of a link that only one side reports as bad; check the network"),
    /** Leaves time for a better connected worker to resolve the fault. */
    NO_DIRECT_MAJORITY(200, "no direct connection to a majority of workers"),
    CLIENT_LINK(100, "a client without a connection to another member"),
    SILENT_CLIENT(100, "a client that no worker reaches"),
    /**
     * A client publishes a report if it has another failure detector, or has quarantined a member.
     * The report keeps new members out.
     */
    REPORTING_CLIENT(600, "a client that has lost its connection to another member"),
    /** Workers with Pekko's resolver leave all decisions to the leader, even if it is a client. */
    FOR_WORKERS(100, "reported as unreachable by workers");

    private final int delayPercent;
    private final String text;

    Reason(int delayPercent, String text) {
      this.delayPercent = delayPercent;
      this.text = text;
    }

    String text() {
      return text;
    }
  }

  /** The members to mark as down. */
  record Decision(Set<Vertex> members, Reason reason) {}

  private final Duration stableAfter;
  private Map<Decision, Duration> pending = Map.of();

  DowningPolicy(Duration stableAfter) {
    this.stableAfter = stableAfter;
  }

  /**
   * Returns the decisions that are due.
   *
   * @param leader whether this node is the leader, and all reachable workers have another resolver
   *     and wait for its decision
   * @param elapsed time since the previous call
   */
  List<Decision> update(
      ReachabilityGraph graph, Vertex self, Evidence evidence, boolean leader, Duration elapsed) {
    Duration step = elapsed.compareTo(MAX_STEP) < 0 ? elapsed : MAX_STEP;
    var due = new ArrayList<Decision>();
    var next = new HashMap<Decision, Duration>();
    for (Decision decision : decide(graph, self, evidence, leader)) {
      Duration before = pending.get(decision);
      Duration age = before == null ? Duration.ZERO : before.plus(step);
      if (age.multipliedBy(100).compareTo(stableAfter.multipliedBy(decision.reason().delayPercent))
              >= 0
          && !isDeferred(decision, graph)) {
        due.add(decision);
      } else {
        next.put(decision, age);
      }
    }
    pending = next;
    return due;
  }

  /** Returns whether a decision waits for its delay, which only {@link #update} can reset. */
  boolean hasPendingDecisions() {
    return !pending.isEmpty();
  }

  /** Faults between workers are resolved first, since they may explain a client's bad links. */
  private static boolean isDeferred(Decision decision, ReachabilityGraph graph) {
    return decision.reason() != Reason.MINORITY
        && decision.members().stream().noneMatch(Vertex::isWorker)
        && !graph.retain(Vertex::isWorker).reports().isEmpty();
  }

  private static List<Decision> decide(
      ReachabilityGraph graph, Vertex self, Evidence evidence, boolean leader) {
    if (!self.isWorker() && !evidence.fullMesh()) {
      return decideOwnDeparture(graph, self, evidence);
    }
    if (graph.reports().isEmpty()) {
      return List.of();
    }
    if (!self.isWorker()) {
      return decideAsClient(graph, self, leader);
    }
    List<Decision> aboutClients =
        evidence.fullMesh()
            ? decideAboutClientLinks(graph, self)
            : decideAboutClients(graph, self, evidence);
    return Stream.concat(
            decideAboutWorkers(graph.retain(Vertex::isWorker), self, evidence).stream(),
            aboutClients.stream())
        .filter(each -> !each.members().isEmpty())
        .toList();
  }

  private static List<Decision> decideAboutWorkers(
      ReachabilityGraph workers, Vertex self, Evidence evidence) {
    Set<Vertex> overdue =
        workers.select(each ->
            evidence.fullMesh()
                || (evidence.isOverdue(each.incarnation()) && workers.hasReport(self, each)));
    if (workers.reports().isEmpty() || overdue.isEmpty()) {
      return List.of();
    }
    Set<Vertex> neighbors = workers.select(each -> !workers.hasReport(self, each));
    Set<Vertex> silent = silentMembers(workers, self);
    if (!workers.isMajority(neighbors::contains)) {
      var leave = new Decision(Set.of(self), Reason.NO_DIRECT_MAJORITY);
      boolean cleanPartition = neighbors.size() + silent.size() == workers.members().size();
      return cleanPartition
          ? List.of(new Decision(neighbors, Reason.MINORITY), leave)
          : List.of(leave);
    }
    if (!evidence.fullMesh()
        && !workers.isMajority(each -> evidence.answering().contains(each.incarnation()))) {
      return List.of();
    }
    Set<Vertex> lost = intersection(silent, overdue);
    if (!lost.isEmpty()) {
      return List.of(new Decision(lost, Reason.UNREACHABLE));
    }
    // All nodes compute the same cover, and each removes only the ends of its own overdue links.
    Set<Vertex> cover = workers.coverBadLinks();
    Set<Vertex> down =
        cover.contains(self) && !evidence.fullMesh() && !cover.containsAll(overdue)
            ? Set.of(self)
            : intersection(cover, overdue);
    return List.of(
        new Decision(down, workers.isSymmetric() ? Reason.BAD_LINK : Reason.ONE_WAY_LINK));
  }

  private static Set<Vertex> intersection(Set<Vertex> one, Set<Vertex> other) {
    return one.stream().filter(other::contains).collect(Collectors.toUnmodifiableSet());
  }

  /** A client is removed if all workers miss it. A worker's own link to it does not count. */
  private static List<Decision> decideAboutClients(
      ReachabilityGraph graph, Vertex self, Evidence evidence) {
    var decisions = new ArrayList<Decision>();
    for (Vertex each : silentMembers(graph, self)) {
      if (!each.isWorker() && evidence.isOverdue(each.incarnation())) {
        decisions.add(new Decision(Set.of(each), Reason.SILENT_CLIENT));
      }
    }
    Set<Vertex> reportedByWorkers =
        graph.reports().stream()
            .filter(each -> each.observer().isWorker())
            .map(ReachabilityGraph.Report::subject)
            .collect(Collectors.toUnmodifiableSet());
    graph.reports().stream()
        .filter(each -> !each.observer().isWorker() && !reportedByWorkers.contains(each.subject()))
        .map(each -> new Decision(Set.of(each.observer()), Reason.REPORTING_CLIENT))
        .distinct()
        .forEach(decisions::add);
    return decisions;
  }

  /** A client that publishes no reports leaves if most workers are lost to it and its helpers. */
  private static List<Decision> decideOwnDeparture(
      ReachabilityGraph graph, Vertex self, Evidence evidence) {
    boolean lost =
        !evidence.overdue().isEmpty()
            && !graph.isMajority(each -> !evidence.unreachable().contains(each.incarnation()));
    return lost ? List.of(new Decision(Set.of(self), Reason.MINORITY)) : List.of();
  }

  /**
   * Returns the members that neither this node nor any worker that it reaches can reach. Joining
   * workers are not consulted, because their failure detectors have only just started.
   */
  private static Set<Vertex> silentMembers(ReachabilityGraph graph, Vertex self) {
    Set<Vertex> observers =
        graph.select(each ->
            each.equals(self)
                || (each.isWorker()
                    && each.vote() != Vote.JOINING
                    && !graph.hasReport(self, each)));
    return graph.select(
        subject -> observers.stream().allMatch(each -> graph.hasReport(each, subject)));
  }

  /** In a full mesh, a worker judges its own links to clients, and links between two clients. */
  private static List<Decision> decideAboutClientLinks(ReachabilityGraph graph, Vertex self) {
    var decisions = new ArrayList<Decision>();
    for (Vertex client : graph.select(each -> !each.isWorker() && graph.hasBadLink(self, each))) {
      boolean mutual = graph.hasReport(self, client) && graph.hasReport(client, self);
      decisions.add(
          new Decision(Set.of(client), mutual ? Reason.BAD_CLIENT_LINK : Reason.CLIENT_LINK));
    }
    Set<Vertex> workers = graph.select(Vertex::isWorker);
    graph
        .retain(each ->
            !each.isWorker()
                && workers.stream().noneMatch(worker -> graph.hasBadLink(worker, each)))
        .coverBadLinks()
        .forEach(client -> decisions.add(new Decision(Set.of(client), Reason.CLIENT_LINK)));
    return decisions;
  }

  private static List<Decision> decideAsClient(
      ReachabilityGraph graph, Vertex self, boolean leader) {
    if (!graph.isMajority(each -> !graph.hasReport(self, each))) {
      return List.of(new Decision(Set.of(self), Reason.MINORITY));
    }
    if (!leader) {
      return List.of();
    }
    Set<Vertex> silent = silentMembers(graph, self);
    Set<Vertex> lost = silent.isEmpty() ? graph.retain(Vertex::isWorker).coverBadLinks() : silent;
    Set<Vertex> down =
        lost.isEmpty()
            ? graph.select(each ->
                !each.isWorker()
                    && graph.members().stream().anyMatch(other -> graph.hasBadLink(each, other)))
            : lost;
    return List.of(new Decision(down, Reason.FOR_WORKERS));
  }
}
