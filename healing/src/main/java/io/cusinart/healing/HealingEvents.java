package io.cusinart.healing;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.services.PeerClient;
import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.plan.ClusterSnapshot;
import io.cusinart.healing.plan.HealthEvent;
import io.cusinart.healing.plan.RecoveryPlan;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.ReplicateState;
import io.cusinart.healing.plan.RecoveryStep.SetClusterSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reconciler's events: each problem and piece of advice once, each step with its end. Not
 * thread-safe.
 */
final class HealingEvents {

  private static final Logger LOG = LoggerFactory.getLogger(HealingEvents.class);

  /** Time after which a step that shows no effect is reported as failed. */
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

  private record OpenStep(RecoveryStep step, ClusterSnapshot planned) {}

  private final HealingAgents agents;
  private final List<OpenStep> open = new ArrayList<>();
  private final Map<String, HealthEvent> problems = new TreeMap<>();
  private String advice = "";

  HealingEvents(HealingAgents agents) {
    this.agents = agents;
  }

  List<String> stepsUnderWay() {
    return open.stream().map(each -> each.step().describe()).toList();
  }

  void stepBegins(RecoveryStep step, String reason) {
    if (step instanceof ReplicateState || step instanceof SetClusterSize) {
      for (OpenStep each : List.copyOf(open)) {
        if (each.step().getClass() == step.getClass()) {
          open.remove(each);
          stepRefused(each.step());
        }
      }
    }
    emit("step", step.node(), step.describe() + ": " + reason);
  }

  void stepAccepted(RecoveryStep step, ClusterSnapshot planned) {
    if (step instanceof RemoveNode(String node)) {
      for (OpenStep each : List.copyOf(open)) {
        if (each.step() instanceof AddNode
            && each.planned().provisioned().count() == planned.provisioned().count() - 1) {
          open.remove(each);
          stepFailed(each.step(), node + " is removed before it has joined");
        }
      }
    }
    open.add(new OpenStep(step, planned));
  }

  void stepRefused(RecoveryStep step) {
    emit(
        "step-stale",
        step.node(),
        step.describe() + " is dropped: the cluster has changed since it was planned");
  }

  void stepFailed(RecoveryStep step, String why) {
    emit("step-failed", step.node(), step.describe() + " has failed: " + why);
  }

  /** Reports the end of the steps that are complete or overdue. */
  void closeSteps(ClusterSnapshot seen) {
    for (OpenStep each : List.copyOf(open)) {
      RecoveryStep step = each.step();
      Duration age = Duration.ofNanos(seen.nanos() - each.planned().nanos());
      if (step.isComplete(each.planned(), seen)) {
        open.remove(each);
        emit(
            "step-done", step.node(), step.describe() + " is done after " + age.toMillis() + " ms");
      } else if (age.compareTo(STEP_TIMEOUT) > 0) {
        open.remove(each);
        stepFailed(step, "it shows no effect after " + age.toSeconds() + " s; see `cusinart heal`");
      }
    }
  }

  /** Reports the problems that are new, and the nodes that work again. */
  void updateProblems(List<HealthEvent> found, ClusterSnapshot seen, ClusterHealth health) {
    problems.keySet().removeIf(node -> seen.provisioned().find(node).isEmpty());
    for (String node : List.copyOf(problems.keySet())) {
      if (seen.reportOf(node).isPresent()
          && health.of(node).findRestartCause().isEmpty()
          && found.stream().noneMatch(each -> each.node().equals(node))) {
        problems.remove(node);
        emit("recovered", node, node + " works again");
      }
    }
    for (HealthEvent each : found) {
      if (!each.equals(problems.put(each.node(), each))) {
        emit("failure", each.node(), each.describe(health));
      }
    }
  }

  /** Reports a step that is not carried out, unless it was the previous advice too. */
  void advise(RecoveryPlan plan) {
    String step = plan.step().map(RecoveryStep::describe).orElse("");
    if (!step.isEmpty() && !step.equals(advice)) {
      emit("advice", plan.step().orElseThrow().node(), step + " is advised: " + plan.reason());
    }
    advice = step;
  }

  private void emit(String kind, String node, String text) {
    LOG.info("Self-healing [{}]: {}", kind, text);
    agents.announce(
        new EventDetails(kind, node.isEmpty() ? agents.self().id().value() : node, text));
  }

  /** Returns a text for operators that is never empty. */
  static String messageOf(Throwable failed) {
    Throwable cause = PeerClient.causeOf(failed);
    String message = cause.getMessage();
    return message == null || message.isEmpty() ? cause.toString() : message;
  }
}
