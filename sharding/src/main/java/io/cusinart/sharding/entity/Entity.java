package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import org.jspecify.annotations.Nullable;

/**
 * The state of an entity, usually a record, with the method that handles its commands.
 *
 * {@snippet :
 * record Account(long cents) implements Entity<Account, Account.Command, Account.Reply> {
 *   sealed interface Command {}
 *   record Deposit(long cents) implements Command {}
 *   record Withdraw(long cents) implements Command {}
 *   sealed interface Reply {}
 *   record Balance(long cents) implements Reply {}
 *   record InsufficientFunds(long missing) implements Reply {}
 *
 *   @Override public Next<Account, Reply> on(Command command) {
 *     return switch (command) {
 *       case Deposit(long n) -> save(new Account(cents + n), new Balance(cents + n));
 *       case Withdraw(long n) when n > cents -> reply(new InsufficientFunds(n - cents));
 *       case Withdraw(long n) -> save(new Account(cents - n), new Balance(cents - n));
 *     };
 *   }
 * }
 * }
 *
 * @param <S> the type of the state: the class itself, or a sealed interface that all states
 *     implement
 * @param <C> the type of the commands
 * @param <R> the type of the replies
 */
public interface Entity<S extends Entity<S, C, R>, C, R> {

  /**
   * Handles a command. May run more than once for one command, of which at most one result is
   * saved: it must not send mails, charge cards or call other entities. It may change this object
   * in place, and then {@link #save} it.
   */
  Next<S, R> on(C command);

  /**
   * Saves a new state and then replies.
   *
   * @throws RuntimeFailure.Invalid if the state is null; {@link Next#delete} deletes an entity
   */
  default Next<S, R> save(S state, R reply) {
    if (state == null) {
      throw new RuntimeFailure.Invalid(
          "save needs a state but got null; return Next.delete(reply) to delete the entity");
    }
    return new Next<>(state, reply);
  }

  /** Replies without a change. */
  default Next<S, R> reply(R reply) {
    return new Next<>(null, reply);
  }

  /**
   * The result of a command. Immutable.
   *
   * @param state the new state; null if it does not change or the entity is deleted
   */
  record Next<S, R>(@Nullable S state, R reply) {

    /** Held in place of a state, since a third component would break record patterns. */
    private enum Marker {
      DELETED
    }

    /** Deletes the entity and then replies. Its next command finds the initial state. */
    @SuppressWarnings("unchecked") // The accessor never returns the marker.
    public static <S, R> Next<S, R> delete(R reply) {
      return new Next<>((S) Marker.DELETED, reply);
    }

    /** Returns true if the entity is deleted. */
    public boolean deletes() {
      return state instanceof Marker;
    }

    /** Returns the new state; null if it does not change or the entity is deleted. */
    @Override
    public @Nullable S state() {
      return deletes() ? null : state;
    }
  }
}
