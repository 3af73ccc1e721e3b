package io.cusinart.core.services;

import java.util.Optional;

/**
 * A service's part in the permanent removal of this node: moving its data and its votes to other
 * nodes. The node keeps running meanwhile. Implementations are thread-safe and do not block.
 */
public interface Handover {

  /** Returns the reason why the service cannot do without this node now, and what to do. */
  Optional<String> findObjection();

  /** Describes the effect of the removal for operators; empty if it has none. */
  Optional<String> preview();

  /**
   * Describes the data that leaves the cluster with this node, with or without a handover. Empty by
   * default.
   */
  default Optional<String> previewLoss() {
    return Optional.empty();
  }

  /**
   * Starts or continues the handover. Called repeatedly.
   *
   * @return the remaining work, a text that changes with progress; empty once the node may stop
   */
  Optional<String> proceed();

  /** Cancels the handover, so that the node takes its share of the service again. */
  void cancel();
}
