package io.cusinart.core.engine;

import io.cusinart.api.NodeState;
import io.cusinart.core.internal.lineage.OwnedResults;
import io.cusinart.core.internal.plugins.ServiceRegistry;
import io.cusinart.core.jobs.JobReporter;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.shared.SharedValues;

/** The services that the engines of all incarnations of a node use for jobs. */
record JobServices(
    SharedValues shared,
    OwnedResults results,
    CopyWarnings copyWarnings,
    JobReporter reporter,
    ServiceRegistry registry,
    KernelServices kernel,
    boolean worker) {

  /** Returns whether all workers can run a batch as if its elements were separate tasks. */
  boolean supportIndependentElements() {
    ActorAccess access = ActorAccess.of(kernel);
    return kernel.membership().now().nodes().stream()
        .filter(node -> node.worker() && node.state() != NodeState.DOWN)
        .allMatch(node -> access.hasRole(node.incarnation(), MemberRoles.INDEPENDENT_ELEMENTS));
  }
}
