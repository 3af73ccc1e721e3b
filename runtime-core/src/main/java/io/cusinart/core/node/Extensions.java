package io.cusinart.core.node;

import io.cusinart.api.KeyOwners;
import io.cusinart.core.balancing.BalancingStrategy;
import io.cusinart.core.services.PluginOptions;
import java.util.List;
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
 *     start its services on the node. Until then, tasks and other nodes start no service on demand
 * @param plugins the services that the node starts
 */
public record Extensions(
    Optional<BalancingStrategy> strategy,
    Optional<KeyOwners> owners,
    CompletionStage<?> readyAfter,
    PluginOptions plugins) {

  private static final CompletionStage<?> IMMEDIATELY = CompletableFuture.completedStage(true);

  /** No extensions. */
  public static final Extensions NONE = new Extensions(Optional.empty(), Optional.empty());

  /** Creates extensions that do not delay readiness. */
  public Extensions(Optional<BalancingStrategy> strategy, Optional<KeyOwners> owners) {
    this(strategy, owners, IMMEDIATELY, PluginOptions.DEFAULT);
  }

  /** Returns a copy with which the node is not ready before this stage has completed. */
  public Extensions withReadyAfter(CompletionStage<?> stage) {
    return new Extensions(strategy, owners, stage, plugins);
  }

  /** Returns a copy with this balancing strategy. */
  public Extensions withStrategy(BalancingStrategy newStrategy) {
    return new Extensions(Optional.of(newStrategy), owners, readyAfter, plugins);
  }

  /** Returns a copy with these key owners. */
  public Extensions withOwners(KeyOwners newOwners) {
    return new Extensions(strategy, Optional.of(newOwners), readyAfter, plugins);
  }

  /** Returns a copy with which the node also starts the services of these names. */
  public Extensions withServices(String... names) {
    return withPlugins(plugins.withServices(List.of(names)));
  }

  /** Returns a copy with these options for plugins. */
  public Extensions withPlugins(PluginOptions newPlugins) {
    return new Extensions(strategy, owners, readyAfter, newPlugins);
  }
}
