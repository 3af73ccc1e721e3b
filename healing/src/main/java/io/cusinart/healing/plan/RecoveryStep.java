package io.cusinart.healing.plan;

import java.util.Optional;

/** One change that the reconciler makes. Immutable. */
public sealed interface RecoveryStep {

  /** Returns the name of the step with its object, as events show it. */
  default String describe() {
    String name = getClass().getSimpleName();
    return this instanceof SetClusterSize(int size)
        ? name + " " + size
        : (name + " " + node()).strip();
  }

  /** Returns the node that the step concerns; empty if it is no particular one. */
  default String node() {
    return "";
  }

  /** Tests if the step, planned on the first snapshot, has had its effect in the second. */
  boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now);

  /** Makes a node reject tasks and return those that wait to their submitters. */
  record RedirectTraffic(String node) implements RecoveryStep {
    @Override
    public boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now) {
      return now.reportOf(node)
          .filter(each -> each.redirected() || !each.needsRestart())
          .isPresent();
    }
  }

  /** Has the provisioner end this process of a node, gracefully if it can, and start another. */
  record RestartNode(String node, long process) implements RecoveryStep {
    @Override
    public boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now) {
      Optional<Long> incarnation = now.reportOf(node).map(WorkerReport::incarnation);
      return incarnation.isPresent()
          && !incarnation.equals(planned.reportOf(node).map(WorkerReport::incarnation));
    }
  }

  /**
   * Makes every worker complete its copies of replicated data.
   *
   * @param round identifies the request in the workers' reports
   * @param shrinking whether the copies must survive the removal of a worker
   */
  record ReplicateState(long round, boolean shrinking) implements RecoveryStep {
    @Override
    public boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now) {
      return planned.reports().keySet().stream()
          .allMatch(name ->
              now.reportOf(name)
                  .filter(each ->
                      each.replicationRound() == round && each.replicationPending().isEmpty())
                  .isPresent());
    }
  }

  /** Changes {@code cusinart.cluster.size} on all workers. */
  record SetClusterSize(int size) implements RecoveryStep {
    @Override
    public boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now) {
      return now.allHaveSize(size);
    }
  }

  /** Has the provisioner start one more node, under a name of its choice. */
  record AddNode() implements RecoveryStep {
    @Override
    public boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now) {
      return now.reports().size() > planned.provisioned().expected().size();
    }
  }

  /** Has the provisioner drain a node and end it for good. */
  record RemoveNode(String node) implements RecoveryStep {
    @Override
    public boolean isComplete(ClusterSnapshot planned, ClusterSnapshot now) {
      return now.provisioned().find(node).isEmpty() && !now.members().containsKey(node);
    }
  }
}
