package io.cusinart.core.node;

import io.cusinart.api.KeyOwners;
import io.cusinart.core.balancing.BalancingStrategy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Code that a program plugs into a node. Immutable; the extensions are called concurrently.
 *
 * @param strategy replaces the balancing strategy named in the settings
 * @param owners finds the nodes that own the keys of {@code Target.ownerOf}; without it such
 *     targets are rejected
 * @param readyAfter {@code /ready} fails until this stage completes, so that a program can first
 *     start its services on the node
 */
public record Extensions(
    Optional<BalancingStrategy> strategy,
    Optional<KeyOwners> owners,
    CompletionStage<?> readyAfter) {

  private static final CompletionStage<?> IMMEDIATELY = CompletableFuture.completedStage(true);

  /** No extensions. */
  public static final Extensions NONE = new Extensions(Optional.empty(), Optional.empty());

  /** Creates extensions that do not delay readiness. */
  public Extensions(Optional<BalancingStrategy> strategy, Optional<KeyOwners> owners) {
    this(strategy, owners, IMMEDIATELY);
  }

  /** Returns a copy with which the node is not ready before this stage has completed. */
  public Extensions withReadyAfter(CompletionStage<?> stage) {
    return new Extensions(strategy, owners, stage);
  }

  /** Returns a copy with this balancing strategy. */
  public Extensions withStrategy(BalancingStrategy newStrategy) {
    return new Extensions(Optional.of(newStrategy), owners, readyAfter);
  }

  /** Returns a copy with these key owners. */
  public Extensions withOwners(KeyOwners newOwners) {
    return new Extensions(strategy, Optional.of(newOwners), readyAfter);
  }
}
