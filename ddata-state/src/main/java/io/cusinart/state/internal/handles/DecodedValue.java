package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import io.cusinart.state.crdt.EncodedValue;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An object that was decoded for a user's function, which may change it in place. Compared by
 * identity. Not thread-safe.
 */
final class DecodedValue<T> {

  private final ValueCodec values;
  private final @Nullable Object slot;
  private final T value;

  /** The encoding before the function ran; null for an immutable object. */
  private final @Nullable EncodedValue snapshot;

  private @Nullable IdentityHashMap<Object, List<UnknownComponent>> unknown;

  /**
   * Decodes an object.
   *
   * @param slot identifies the register or map entry; null for a set element or map key
   */
  @SuppressWarnings("unchecked") // The programs that use a name must agree on its type.
  DecodedValue(ValueCodec values, EncodedValue stored, @Nullable Object slot) {
    this.values = values;
    this.slot = slot;
    this.value = (T) values.decode(stored, this::addUnknown);
    // The stored bytes may differ from these, for example in the order of a hash set.
    EncodedValue now = ImmutableValues.isImmutable(value) ? null : snapshotOf(values, value);
    this.snapshot = now != null && now.equals(stored) ? stored : now;
  }

  /** Wraps the result of a resolver, which is not stored. */
  DecodedValue(ValueCodec values, T merged) {
    this.values = values;
    this.slot = null;
    this.value = merged;
    this.snapshot = snapshotOf(values, merged);
  }

  private void addUnknown(Object owner, List<UnknownComponent> components) {
    if (unknown == null) {
      unknown = new IdentityHashMap<>(1);
    }
    unknown.put(owner, components);
  }

  private static EncodedValue snapshotOf(ValueCodec values, Object value) {
    try {
      return new EncodedValue(values.objects().encode(value));
    } catch (RuntimeFailure.Invalid _) { // reported only if the object has to be written
      return EncodedValue.EMPTY;
    }
  }

  T value() {
    return value;
  }

  @Nullable Object slot() {
    return slot;
  }

  /** Returns the stored components that this build lacks, by the identity of their records. */
  Map<Object, List<UnknownComponent>> unknown() {
    return unknown == null ? Map.of() : unknown;
  }

  /** Tests if the object was changed in place, which {@code equals} cannot tell. */
  boolean isModified() {
    return snapshot != null && !snapshot.equals(snapshotOf(values, value));
  }

  /** Tests if the result of the function differs from what is stored. */
  boolean isReplacedBy(T result) {
    return !result.equals(value) || isModified();
  }
}
