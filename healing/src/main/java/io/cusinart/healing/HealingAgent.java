package io.cusinart.healing;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.healing.internal.JoinedWorkers;
import io.cusinart.healing.internal.WorkerCondition;
import io.cusinart.healing.plan.WorkerReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The part of self-healing on every worker: reports to the reconciler and carries out the steps
 * that concern this process. Thread-safe.
 */
final class HealingAgent {

  private final Membership membership;
  private final NodeControl node;
  private final RetirementNotice retirement;
  private final JoinedWorkers joined = new JoinedWorkers();

  private Optional<PeerId> redirected = Optional.empty();
  private HealingRequest.Replicate round = new HealingRequest.Replicate(0, false);
  private CompletableFuture<Void> replicated = CompletableFuture.completedFuture(null);

  /** The age of the pools when this worker was first seen to need a restart, if it needs one. */
  private long sickSinceAgeNanos = Long.MAX_VALUE;

  HealingAgent(Membership membership, NodeControl node, RetirementNotice retirement) {
    this.retirement = retirement;
    this.membership = membership;
    this.node = node;
  }

  /** Carries out a request and returns the state after it. May block while a setting is stored. */
  synchronized WorkerReport handleRequest(PeerId from, HealingRequest request) {
    switch (request) {
      case HealingRequest.Report report -> joined.forget(report.forgotten());
      case HealingRequest.Explain _,
          HealingRequest.HandOver _,
          HealingRequest.CountLongTasks _ -> {}
      case HealingRequest.Announce(EventDetails event) -> node.recordEvent(event);
      case HealingRequest.Redirect _ -> redirectTraffic();
      case HealingRequest.Replicate replicate -> startReplication(replicate);
      case HealingRequest.Resize resize -> resize(resize, from);
      case HealingRequest.Exit _ -> node.startClosing();
    }
    MembershipView view = membership.now();
    return new WorkerReport(
        view.self().incarnation(),
        node.poolUsage().orElseThrow(),
        view.expectedWorkers(),
        isRedirected(),
        round.round(),
        request instanceof HealingRequest.HandOver
            ? node.handOver().orElse("")
            : pollReplication());
  }

  /** Carries out a request and returns its reply. May block while a setting is stored. */
  Record replyTo(PeerId from, HealingRequest request) {
    return switch (request) {
      case HealingRequest.CountLongTasks(long retireMillis) -> countLongTasks(retireMillis);
      case HealingRequest.Report report when report.detailed() ->
          new HealingRequest.DetailedReport(
              handleRequest(from, request), readCondition(), node.blockingShare(), listJoined());
      default -> handleRequest(from, request);
    };
  }

  /**
   * Counts the long tasks. When a retirement begins, it counts all running tasks, because one that
   * has just started may turn out to be long.
   */
  private HealingRequest.LongTasks countLongTasks(long retireMillis) {
    int running = node.countRunningTasks();
    boolean begins = retireMillis > 0 && retirement.findIssue().isEmpty();
    int count = begins ? running : node.countLongTasks();
    if (running > 0) {
      retirement.renew(retireMillis);
    }
    return new HealingRequest.LongTasks(count);
  }

  JoinedWorkers joined() {
    return joined;
  }

  /** Returns the workers that have joined; empty if none is missing, since no order is open. */
  private List<String> listJoined() {
    MembershipView view = membership.now();
    return view.others().size() + 1 < view.expectedWorkers() ? joined.list() : List.of();
  }

  /** Returns the condition of a worker as far as this node knows it without asking. */
  WorkerCondition knownConditionOf(PeerId worker) {
    return WorkerCondition.ofIssues(node.healthIssuesOf(worker));
  }

  private synchronized WorkerCondition readCondition() {
    List<HealthIssue> issues = node.healthIssuesOf(membership.now().self());
    PoolUsage usage = node.poolUsage().orElseThrow();
    boolean sick =
        isRedirected() || usage.stuck() || issues.stream().anyMatch(HealthIssue::asksForRestart);
    sickSinceAgeNanos = sick ? Math.min(sickSinceAgeNanos, usage.ageNanos()) : Long.MAX_VALUE;
    return new WorkerCondition(
            issues,
            sick ? usage.ageNanos() - sickSinceAgeNanos : 0,
            sick ? node.findObjection().orElse("") : "",
            node.previewLoss(),
            usage.blockingTasks() == 0 ? 0 : node.countLongBlockingTasks())
        .withAwaitedTasks(isRedirected() ? node.countRunningTasks() : 0);
  }

  private boolean isRedirected() {
    return redirected.equals(Optional.of(membership.now().self()));
  }

  private void redirectTraffic() {
    WorkerCondition condition = readCondition();
    boolean sick =
        node.poolUsage().orElseThrow().stuck() || condition.findRestartCause().isPresent();
    if (sick && condition.findPlannedRestart().isEmpty()) {
      redirected = Optional.of(membership.now().self());
      node.rejectTasks();
    }
  }

  private void resize(HealingRequest.Resize resize, PeerId from) {
    if (membership.now().expectedWorkers() == resize.expected()) {
      node.setClusterSize(resize.size(), "the reconciler on " + from);
    }
  }

  private void startReplication(HealingRequest.Replicate request) {
    if (!request.equals(round)) {
      round = request;
      passBarriers();
    }
  }

  /** Asks the services; an exception that one throws fails the future like one that it returns. */
  private void passBarriers() {
    replicated =
        CompletableFuture.completedFuture(round.shrinking()).thenCompose(node::whenReplicated);
  }

  /** Returns why the round is not complete, or an empty text. Repeats a round that has failed. */
  private String pollReplication() {
    if (!replicated.isCompletedExceptionally()) {
      return replicated.isDone() ? "" : "state is being copied";
    }
    String why =
        replicated.isCancelled() ? "cancelled" : HealingEvents.messageOf(replicated.exceptionNow());
    passBarriers();
    return why;
  }
}
