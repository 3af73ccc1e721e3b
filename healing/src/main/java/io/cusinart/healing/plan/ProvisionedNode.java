package io.cusinart.healing.plan;

/**
 * A node as its provisioner knows it. Immutable.
 *
 * @param name the name under which the node is a member
 * @param process a number that differs after each restart, such as the process id; 0 if unknown
 * @param failures number of failures in the provisioner's current series of restarts
 */
public record ProvisionedNode(String name, Phase phase, long process, int failures) {

  /** The phase of a node's process. */
  public enum Phase {
    /** The process starts, or waits for its restart. */
    STARTING,
    /** The process runs, as far as the provisioner knows. */
    RUNNING,
    /** The process was told to end. */
    STOPPING,
    /** An operator has drained the node; it is not restarted. */
    DRAINED,
    /** The node has failed too often; it is restarted rarely, or not at all. */
    FAILED
  }

  /** Returns a node that runs, of which nothing else is known. */
  public static ProvisionedNode running(String name) {
    return new ProvisionedNode(name, Phase.RUNNING, 0, 0);
  }

  /** Tests if the cluster cannot count on the return of the node. */
  boolean isOut() {
    return phase == Phase.DRAINED || phase == Phase.FAILED;
  }
}
