package io.cusinart.healing;

import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;

/**
 * The platform that runs the nodes of a cluster. Implementations are thread-safe; their methods may
 * block, but only until a deadline of their own. The message of an exception is shown to operators.
 *
 * <p>Two reconcilers may run at once, for example after a pause. The provisioner fences them by
 * optimistic concurrency control: of two steps that name the same version, it applies one.
 *
 * <p>A provisioner must limit the rate of restarts, and should report a node as {@code STARTING}
 * while it waits for a machine.
 */
public interface NodeProvisioner {

  /** Returns the nodes as they are now. */
  ProvisionedNodes observeNodes();

  /**
   * Starts to carry out an {@code AddNode}, {@code RemoveNode} or {@code RestartNode}. Comparing
   * the version and changing it must be atomic.
   *
   * @param version the version on which the step was planned
   * @return false if the version is no longer the current one; nothing was changed then
   */
  boolean applyStep(String version, RecoveryStep step);
}
