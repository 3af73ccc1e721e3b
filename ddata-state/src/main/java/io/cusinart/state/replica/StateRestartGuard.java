package io.cusinart.state.replica;

import io.cusinart.api.NodeId;
import io.cusinart.core.node.restarts.RestartGuard;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Delays the restart of other workers until this one has the replicated state. Thread-safe. */
record StateRestartGuard(Membership membership, BooleanSupplier hasCaughtUp)
    implements RestartGuard {

  @Override
  public Optional<String> findNeedFor(NodeId worker) {
    NodeId self = membership.now().self().id();
    return worker.equals(self) || hasCaughtUp.getAsBoolean()
        ? Optional.empty()
        : Optional.of(self + " is catching up with the replicated state");
  }

  @Override
  public Optional<String> previewLoss() {
    MembershipView view = membership.now();
    return Optional.of("calls of replicated state that need a majority would fail meanwhile")
        .filter(_ -> view.others().size() < view.majority());
  }
}
