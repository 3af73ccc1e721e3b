package io.cusinart.sharding.entity;

import io.cusinart.sharding.internal.objects.ObjectSnapshot;
import java.util.Optional;

/**
 * The state with which the entities of a type begin. An entity may change its state in place, so
 * each gets a copy of what was declared. Thread-safe.
 */
final class InitialState<S> {

  private final S declared;

  /** A copy that no code of the program gets, unless it is immutable or cannot be copied. */
  private final S prototype;

  private final ObjectSnapshot<S> snapshot;
  private final Optional<Class<?>> sharedClass;
  private final long copiedValues;

  InitialState(S declared) {
    Optional<S> copy = ObjectSnapshot.of(declared).copy();
    this.declared = declared;
    this.prototype = copy.orElse(declared);
    this.snapshot = ObjectSnapshot.of(prototype);
    this.sharedClass =
        copy.isPresent() ? snapshot.findSharedClass() : Optional.of(declared.getClass());
    this.copiedValues = copy.isPresent() ? snapshot.countCopiedParts() : 0;
  }

  /** Returns the program's own object, which must not be given to an entity. */
  S declared() {
    return declared;
  }

  /** Returns the state of a new entity. */
  S create() {
    return snapshot.copy().orElse(prototype);
  }

  /** Returns the class of a mutable object that all results of {@link #create} have in common. */
  Optional<Class<?>> findSharedClass() {
    return sharedClass;
  }

  /** Returns the number of values that each call of {@link #create} copies. */
  long copiedValues() {
    return copiedValues;
  }

  /** Returns a saved state, or a copy if an entity has reset itself by {@code save(EMPTY, …)}. */
  @SuppressWarnings("ReferenceEquality") // Only the declared object itself is shared.
  S copyIfDeclared(S saved) {
    return saved == declared ? create() : saved;
  }
}
