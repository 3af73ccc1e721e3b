package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import java.util.concurrent.CompletableFuture;

/**
 * The entities of one type. Thread-safe; never blocks.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies
 */
@FunctionalInterface
public interface EntityType<C, R> {

  /**
   * Sends a command to an entity and returns its reply. The stage fails with {@link
   * RuntimeFailure.Unavailable} if the command certainly had no effect, and with {@link
   * RuntimeFailure.Indeterminate} if it may have had. An exception of the entity's own code is
   * passed on, from an in-memory entity as {@link RuntimeFailure.ComputationFailed}; the entity
   * stays as it was. The commands of one node to one entity keep their order, unless one ends as
   * indeterminate.
   */
  CompletableFuture<R> ask(String id, C command);
}
