package io.cusinart.sharding.entity;

/**
 * An entity whose command handler also receives the entity's id and the time.
 *
 * @param <S> the type of the state
 * @param <C> the type of the commands
 * @param <R> the type of the replies
 */
public interface ContextualEntity<S extends Entity<S, C, R>, C, R> extends Entity<S, C, R> {

  /** Handles a command, under the rules of {@link Entity#on}. */
  Next<S, R> on(C command, EntityContext context);

  /** Throws {@link UnsupportedOperationException}; the runtime always passes a context. */
  @Override
  default Next<S, R> on(C command) {
    throw new UnsupportedOperationException(
        "this entity needs a context; call on(command, context)");
  }
}
