package io.cusinart.sharding.entity;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.cusinart.core.serialization.objects.ImmutabilityCache;
import io.cusinart.core.serialization.objects.ObjectLayouts;
import io.cusinart.sharding.internal.objects.ObjectSnapshot;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Optional;

/**
 * The source of copies of a stored entity's state, which take the place of saving the state and
 * reading it back, and cost far less. Immutable parts are not copied. Thread-safe.
 */
final class StateCopies<S> {

  private static final ClassValue<Boolean> STORES_ALL_FIELDS =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return ObjectLayouts.fieldsOf(type).stream().allMatch(StateCopies::isStored);
        }
      };

  private final ObjectSnapshot<S> snapshot;

  StateCopies(S state, ImmutabilityCache immutables) {
    this.snapshot = ObjectSnapshot.of(state, Long.MAX_VALUE, immutables);
  }

  private static boolean isStored(Field field) {
    return !Modifier.isTransient(field.getModifiers())
        && !field.isAnnotationPresent(JsonIgnore.class);
  }

  /**
   * Returns a copy; empty if it could behave differently from the state that is read back. That one
   * has a separate object for each reference, and lacks the fields that are not stored.
   */
  Optional<S> create() {
    return snapshot.isTreeOf(STORES_ALL_FIELDS::get) ? snapshot.copy() : Optional.empty();
  }
}
