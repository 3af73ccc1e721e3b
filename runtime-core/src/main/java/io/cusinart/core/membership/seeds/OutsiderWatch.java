package io.cusinart.core.membership.seeds;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.seeds.AddressProbe.Answer;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Surveys the outsiders: the addresses that the seed's name lists outside this node's cluster. They
 * may have a store, so they delay the creation of one, and are reported if they stay. Thread-safe.
 */
public final class OutsiderWatch {

  /** Limits the wait for a silent outsider, so that the successor of a dead machine can start. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Limits the time counted for one survey, because this process may have been paused itself. */
  private static final Duration MAX_STEP = Duration.ofSeconds(5);

  private static final String CHECK = "seeds";

  /**
   * An address that is an outsider, or was one until recently and has not joined.
   *
   * @param outsideNanos the time for which it has been one
   * @param seenNanos the last time at which it was one
   */
  private record Absence(long outsideNanos, long seenNanos) {}

  private final Membership membership;
  private final Scheduler scheduler;
  private final AddressProbe probe;
  private final String ports;
  private final Map<String, Absence> absences = new TreeMap<>();

  /** The members that have left in order. A cached lookup lists them for a while. */
  private final Set<String> drained = new HashSet<>();

  private volatile AddressSurvey survey = AddressSurvey.EMPTY;
  private boolean surveyed;

  private OutsiderWatch(KernelServices node, String ports) {
    this.membership = node.membership();
    this.scheduler = node.scheduler();
    this.probe = node.findService(AddressProbe.class).orElseThrow();
    this.ports = ports;
  }

  /** Starts the surveys and the health check, which end with the node. */
  public static OutsiderWatch start(KernelServices node, int nodePort, int actorPort) {
    String second =
        actorPort == 0 ? "a fixed cusinart.transport.actor-port" : Integer.toString(actorPort);
    var watch = new OutsiderWatch(node, nodePort + " and " + second);
    var _ = node.membership().onChange(watch::onMembers);
    var _ = node.addHealthCheck(CHECK, watch::findIssue);
    node.scheduler().execute(watch::takeSurvey);
    return watch;
  }

  private synchronized void onMembers(MembershipView view) {
    for (NodeInfo each : view.nodes()) {
      if (each.state() == NodeState.DRAINING) {
        drained.add(each.address());
      } else if (each.state() == NodeState.UP) {
        drained.remove(each.address());
      }
    }
  }

  private void takeSurvey() {
    var _ =
        CompletableFuture.completedStage(survey)
            .thenCompose(
                last -> last.resolveAgain(probe).askOutside(probe, membership.now(), Set.of()))
            .thenAccept(this::onSurvey)
            .whenComplete((_, _) -> scheduler.after(INTERVAL, this::takeSurvey));
  }

  private synchronized void onSurvey(AddressSurvey next) {
    long now = scheduler.nanoTime();
    survey = next;
    surveyed = true;
    drained.removeIf(each -> next.seedOf(each).isEmpty());
    if (!membership.now().joined()) {
      absences.clear();
      return;
    }
    absences.keySet().removeIf(isMember());
    for (String each : outsiders()) {
      Absence last = absences.getOrDefault(each, new Absence(0, now));
      long step = Math.min(now - last.seenNanos(), MAX_STEP.toNanos());
      absences.put(each, new Absence(last.outsideNanos() + step, now));
    }
    absences.values().removeIf(each -> now - each.seenNanos() > TIMEOUT.toNanos());
  }

  private Predicate<String> isMember() {
    Set<String> cluster = AddressSurvey.addressesOf(membership.now());
    return each -> cluster.contains(each) || survey.answers().get(each) == Answer.MEMBER;
  }

  private List<String> outsiders() {
    return survey.outsiders(AddressSurvey.addressesOf(membership.now()));
  }

  private boolean isOverdue(String address) {
    Absence absence = absences.get(address);
    return absence != null && absence.outsideNanos() >= TIMEOUT.toNanos();
  }

  /** Returns the reason why no store may be created yet, if there is one. */
  public synchronized Optional<String> findFoundingObstacle() {
    if (!surveyed) {
      return Optional.of("the addresses of the seed's name have not been asked yet");
    }
    for (String each : outsiders()) {
      if (survey.answers().get(each) == Answer.RUNNING) {
        return Optional.of(
            "the replica at %s runs outside this cluster and may have data; open ports %s so that it can join, or stop it"
                .formatted(each, ports));
      } else if (!isOverdue(each) && !drained.contains(each)) {
        return Optional.of(
            "the replica at %s does not answer and may have data; wait up to %s s, or remove its address from the seed's name"
                .formatted(each, TIMEOUT.toSeconds()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns an outsider of the last minute that has not joined, so that a new store lacks its data.
   */
  public synchronized Optional<String> findUnmetOutsider() {
    return absences.keySet().stream().filter(isMember().or(drained::contains).negate()).findFirst();
  }

  private synchronized Optional<HealthIssue> findIssue() {
    List<String> overdue = outsiders().stream().filter(this::isOverdue).toList();
    if (overdue.isEmpty()) {
      return Optional.empty();
    }
    String more = overdue.size() > 1 ? " and %s more".formatted(overdue.size() - 1) : "";
    return Optional.of(
        HealthIssue.warns(
            CHECK,
            "the seed's name has listed %s%s outside this cluster for over %s s, so a second cluster may run there; open TCP ports %s between all replicas, or remove ended replicas from the name"
                .formatted(overdue.getFirst(), more, TIMEOUT.toSeconds(), ports)));
  }
}
