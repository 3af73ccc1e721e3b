package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.services.KernelServices;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.replica.StateSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The settings, codec and access to the replicas that all handles of a node share. Thread-safe. */
abstract class StateContext {

  /** Limit for a set element, for a key or value of a map, and for a register. */
  static final int MAX_VALUE_BYTES = 16 * 1_024;

  final KernelServices node;
  private final StateSettings settings;

  StateContext(KernelServices node, StateSettings settings) {
    this.node = node;
    this.settings = settings;
  }

  StateSettings settings() {
    return settings;
  }

  long nowMillis() {
    return node.scheduler().currentTimeMillis();
  }

  /** Returns the context of a handle with local consistency. */
  abstract HandleContext contextOf(EntryKey key, StateKind kind, StateOptions options);

  /** See {@link StateManager#entries}. */
  abstract List<StateEntry> entries();

  /** See {@link StateManager#entry}. */
  abstract Optional<StateEntry> entry(String name);

  /** See {@link StateManager#delete}. */
  abstract CompletionStage<Optional<StateEntry>> delete(String name, Consistency consistency);

  /**
   * Encodes a user's object.
   *
   * @throws RuntimeFailure.Invalid if its class is not allowed, or it is too large
   */
  EncodedValue encode(Object value) {
    byte[] bytes = node.objects().encode(Objects.requireNonNull(value, "value"));
    if (bytes.length > MAX_VALUE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "a value of %s takes %d bytes encoded, more than %d; split it over several names, or store a reference to it"
              .formatted(value.getClass().getSimpleName(), bytes.length, MAX_VALUE_BYTES));
    }
    return new EncodedValue(bytes);
  }

  /**
   * Decodes a user's object, which has the class that it was written with.
   *
   * @throws RuntimeFailure.Invalid if this node does not have the class, or has a different build
   *     of it
   */
  // The cast is unchecked, so the programs that use a name must agree on its type.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  <T> T decode(EncodedValue bytes) {
    return (T) Objects.requireNonNull(node.objects().decode(bytes.array()), "value");
  }

  /**
   * Returns whether the encoded object equals {@code object}; false if it cannot be decoded.
   *
   * @param hash hash code of {@code object}, by {@link EncodedValue#hashOf}
   */
  boolean isEqual(Object object, int hash, EncodedValue bytes) {
    try {
      return bytes.objectHash(this::decode) == hash && object.equals(decode(bytes));
    } catch (RuntimeFailure _) {
      return false;
    }
  }

  /** Returns whether both values encode equal objects. */
  boolean isSame(EncodedValue one, EncodedValue other) {
    if (one.equals(other)) {
      return true;
    }
    try {
      Object object = decode(one);
      return isEqual(object, EncodedValue.hashOf(object), other);
    } catch (RuntimeFailure _) {
      return false;
    }
  }
}
