package io.cusinart.healing.plan;

import io.cusinart.api.NodeState;
import io.cusinart.healing.internal.ClusterHealth;
import io.cusinart.healing.plan.ProvisionedNode.Phase;
import io.cusinart.healing.plan.RecoveryStep.RedirectTraffic;
import io.cusinart.healing.plan.RecoveryStep.RestartNode;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The causes for which a node needs recovery, each with its remedy. The first that applies counts.
 */
public enum RecoveryStrategy {

  /** The node fails again and again. Further restarts are left to the provisioner's back-off. */
  FLAPS("flaps: it fails again and again") {
    @Override
    boolean appliesTo(ProvisionedNode node, ClusterSnapshot seen, ClusterHealth health) {
      return node.phase() == Phase.FAILED
          || (node.phase() == Phase.STARTING && node.failures() >= FLAPPING_FAILURES);
    }

    @Override
    RecoveryPlan createPlan(ProvisionedNode node, ClusterSnapshot seen, ClusterHistory recent) {
      return waitFor(
          node,
          node.phase() == Phase.FAILED
              ? "it has failed too often: read its log, and remove the cause"
              : "it is restarted with growing delays");
    }
  },

  /** The node replies, but only a restart ends its stuck bodies, or fixes a health issue. */
  SICK("is sick: execution.max-stuck tasks ignore their cancellation") {
    @Override
    boolean appliesTo(ProvisionedNode node, ClusterSnapshot seen, ClusterHealth health) {
      return new SickNodes(seen, health).contains(node.name());
    }

    @Override
    RecoveryPlan createPlan(ProvisionedNode node, ClusterSnapshot seen, ClusterHistory recent) {
      String problem = new HealthEvent(node.name(), this).describe(recent.health());
      RecoveryStep step =
          seen.reportOf(node.name()).orElseThrow().redirected()
              ? new RestartNode(node.name(), node.process())
              : new RedirectTraffic(node.name());
      return new SickNodes(seen, recent.health())
          .findDelay(node.name())
          .map(why -> RecoveryPlan.none(problem + "; " + why))
          .orElseGet(() -> RecoveryPlan.of(step, problem));
    }
  },

  /** The node is a member but does not reply. */
  HANGS("hangs: it is a member but does not reply") {
    @Override
    boolean appliesTo(ProvisionedNode node, ClusterSnapshot seen, ClusterHealth health) {
      NodeState state = seen.members().get(node.name());
      return node.phase() == Phase.RUNNING
          && state != null
          && state != NodeState.DRAINING
          && seen.reportOf(node.name()).isEmpty();
    }
  },

  /** The node has died, or runs outside the cluster. */
  GONE("is gone: it is not a member") {
    @Override
    boolean appliesTo(ProvisionedNode node, ClusterSnapshot seen, ClusterHealth health) {
      // A platform that restarts nodes by itself need not count their failures.
      boolean failed = node.failures() > 0 || seen.provisioned().restartsByExit();
      return node.phase() == Phase.STARTING
          ? failed && seen.reportOf(node.name()).isEmpty()
          : node.phase() == Phase.RUNNING && !seen.members().containsKey(node.name());
    }
  };

  private static final int FLAPPING_FAILURES = 3;

  private final String symptom;

  RecoveryStrategy(String symptom) {
    this.symptom = symptom;
  }

  static Optional<RecoveryStrategy> select(
      ProvisionedNode node, ClusterSnapshot seen, ClusterHealth health) {
    return Stream.of(values()).filter(each -> each.appliesTo(node, seen, health)).findFirst();
  }

  abstract boolean appliesTo(ProvisionedNode node, ClusterSnapshot seen, ClusterHealth health);

  /**
   * Returns the next step for the node. Unless overridden, restarts a silent node that the platform
   * has not restarted by itself.
   */
  RecoveryPlan createPlan(ProvisionedNode node, ClusterSnapshot seen, ClusterHistory recent) {
    if (node.phase() == Phase.STARTING || seen.provisioned().restartsByExit()) {
      return waitFor(node, "its supervisor restarts it");
    }
    if (!recent.isOverdue(node, seen)) {
      return waitFor(node, "it is restarted if that lasts beyond healing.silence");
    }
    boolean anotherStops =
        seen.provisioned().nodes().stream().anyMatch(each -> each.phase() == Phase.STOPPING);
    return anotherStops ? waitFor(node, "another node stops first") : restart(node);
  }

  String symptom() {
    return symptom;
  }

  String describe(ProvisionedNode node) {
    return new HealthEvent(node.name(), this).describe();
  }

  RecoveryPlan restart(ProvisionedNode node) {
    return RecoveryPlan.of(new RestartNode(node.name(), node.process()), describe(node));
  }

  RecoveryPlan waitFor(ProvisionedNode node, String why) {
    return RecoveryPlan.none(describe(node) + "; " + why);
  }
}
