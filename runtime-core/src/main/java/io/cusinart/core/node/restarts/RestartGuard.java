package io.cusinart.core.node.restarts;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import java.util.Optional;
import java.util.function.Supplier;

/** A service's conditions for the restart of a worker. Implementations are thread-safe. */
public interface RestartGuard {

  /** Returns the reason why only {@code --force} may restart this worker now, and what to do. */
  default Optional<String> findObjection() {
    return Optional.empty();
  }

  /** Describes, in a clause, what a restart of this worker would lose or interrupt. */
  default Optional<String> previewLoss() {
    return Optional.empty();
  }

  /** Returns the reason why the service cannot spare a worker yet, which may be this one. */
  default Optional<String> findNeedFor(NodeId worker) {
    return Optional.empty();
  }

  /** Tests if {@link #previewLoss} covers the connections to a published address. */
  default boolean countsConnectionsOf(String service) {
    return false;
  }

  /** Returns a guard that only describes a loss. */
  static RestartGuard ofLoss(Supplier<Optional<String>> loss) {
    return new RestartGuard() {
      @Override
      public Optional<String> previewLoss() {
        return loss.get();
      }
    };
  }

  /** Adds this guard to a node. Has no effect on a client or in a simulation. */
  default Registration addTo(KernelServices node) {
    return node.findService(RestartService.class).map(each -> each.addGuard(this)).orElse(() -> {});
  }
}
