package io.cusinart.core.node.restarts;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Asks a worker and its services about the consequences of a restart. Thread-safe. */
final class RestartConditions {

  /** The time in which a new worker learns which services it must start. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  /**
   * The time in which every blocking issue counts as a part of the start. Later ones do not, or two
   * broken workers would wait for each other.
   */
  private static final Duration START_PERIOD = Duration.ofMinutes(1);

  private static final Set<String> START_CHECKS = Set.of("start", "member");
  private static final Set<String> CHECKS_THAT_PREVENT_A_START = Set.of("data", "certificate");

  private final KernelServices node;
  private final RestartableWorker worker;
  private final List<RestartGuard> guards = new CopyOnWriteArrayList<>();
  private final long startedNanos;

  RestartConditions(KernelServices node, RestartableWorker worker) {
    this.node = node;
    this.worker = worker;
    this.startedNanos = node.scheduler().nanoTime();
  }

  Registration add(RestartGuard guard) {
    guards.add(guard);
    return () -> guards.remove(guard);
  }

  /** Returns the reason why only a forced restart is allowed. */
  Optional<String> findObjection() {
    if (node.membership().now().others().isEmpty()) {
      return Optional.of(
          "it is the only worker that is up, so tasks would be rejected, and state that is not on its disk would be lost");
    }
    if (worker.isBeingRemoved()) {
      return Optional.of("it is being drained");
    }
    return findBlocking(CHECKS_THAT_PREVENT_A_START::contains)
        .map(text -> "it might not start again: " + text)
        .or(() -> askGuards(RestartGuard::findObjection).findFirst());
  }

  List<String> previewLosses() {
    Stream<String> uncounted =
        worker.publishedServices().stream()
            .filter(name -> guards.stream().noneMatch(each -> each.countsConnectionsOf(name)))
            .map("any clients of %s would be disconnected"::formatted);
    return Stream.concat(askGuards(RestartGuard::previewLoss), uncounted).toList();
  }

  /** Returns the reason why this worker has not completed its start. */
  Optional<String> findUnfinishedStart() {
    long ageNanos = node.scheduler().nanoTime() - startedNanos;
    return findBlocking(check -> START_CHECKS.contains(check) || ageNanos < START_PERIOD.toNanos())
        .or(() -> Optional.of("it has just joined").filter(_ -> ageNanos < SETTLING.toNanos()));
  }

  /** Returns the reason why this worker cannot spare the given one, which may be itself. */
  Optional<String> findNeedFor(NodeId claimant) {
    NodeId self = node.membership().now().self().id();
    if (!claimant.equals(self)) {
      Optional<String> unready =
          worker.isLeaving() ? Optional.of("it is leaving") : findUnfinishedStart();
      if (unready.isPresent()) {
        return Optional.of("%s is not ready: %s".formatted(self, unready.get()));
      }
    }
    return askGuards(each -> each.findNeedFor(claimant)).findFirst();
  }

  private Optional<String> findBlocking(Predicate<String> checks) {
    return worker.healthIssues().stream()
        .filter(each -> each.blocking() && checks.test(each.check()))
        .findFirst()
        .map(HealthIssue::text);
  }

  private Stream<String> askGuards(Function<RestartGuard, Optional<String>> question) {
    return guards.stream().map(question).flatMap(Optional::stream);
  }
}
