package io.cusinart.state.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import io.cusinart.state.crdt.EncodedValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the results of one update or merge, with the stored components that this build lacks. If
 * a component cannot be kept, the update fails, unless this build has removed it. Not thread-safe.
 */
final class ValueUpdate {

  private final ValueCodec values;
  private final String name;

  /** Null in the usual case that all components are known. */
  private final @Nullable RecordMatcher matcher;

  private final Set<DecodedValue<?>> replaced = new LinkedHashSet<>();
  private final List<Runnable> encodings = new ArrayList<>();
  private final Set<List<Long>> checkedVersions = new HashSet<>();

  /** Begins an update of these values, before the user's function sees them. */
  ValueUpdate(ValueCodec values, String name, Collection<? extends DecodedValue<?>> read) {
    this.values = values;
    this.name = name;
    this.matcher =
        read.stream().allMatch(each -> each.unknown().isEmpty()) ? null : new RecordMatcher(read);
  }

  /** Ends the update of a register, whose slot is its name, and returns the value to write. */
  EncodedValue replaceAll(Collection<? extends DecodedValue<?>> read, Object result) {
    var encoded = new ArrayList<EncodedValue>(1);
    read.forEach(this::discard);
    write(result, name, encoded::add);
    finish();
    return encoded.getFirst();
  }

  /** Notes that a stored value is overwritten or removed. */
  void discard(DecodedValue<?> stored) {
    if (matcher != null) {
      replaced.add(stored);
    }
  }

  /**
   * Encodes a result, in {@link #finish} at the latest.
   *
   * @param slot see {@link DecodedValue}
   */
  void write(Object result, Object slot, Consumer<EncodedValue> target) {
    if (matcher == null) {
      target.accept(values.encode(result));
    } else {
      Map<Object, List<UnknownComponent>> kept = matcher.addResult(result, slot);
      encodings.add(() -> target.accept(encode(result, kept)));
    }
  }

  /**
   * Encodes a new set element or map key. It keeps no components, because the newer build would not
   * find it under the hash that this build computes.
   */
  EncodedValue writeElement(Object element, long tag) {
    if (matcher != null) {
      Map<Object, List<UnknownComponent>> kept = matcher.addResult(element, null);
      encodings.add(() -> erase(kept, "it is part of a new set element or map key"));
    }
    return values.encodeKey(element, tag);
  }

  /**
   * Encodes the remaining results.
   *
   * @throws RuntimeFailure.Invalid if that could erase a component of a newer build
   */
  void finish() {
    if (matcher != null && !encodings.isEmpty()) {
      matcher
          .match(replaced)
          .forEach(each ->
              requireRemoved(
                  each.type(),
                  each.component(),
                  "the function's result does not show which record it belongs to"));
      encodings.forEach(Runnable::run);
    }
  }

  private EncodedValue encode(Object result, Map<Object, List<UnknownComponent>> kept) {
    try {
      return values.encode(result, kept);
    } catch (RuntimeFailure.Invalid refused) {
      EncodedValue plain = values.encode(result);
      erase(kept, String.valueOf(refused.getMessage()).split(";", 2)[0]);
      return plain;
    }
  }

  /** Fails unless this build has removed all these components. */
  void erase(Map<Object, List<UnknownComponent>> unknown, String reason) {
    unknown.forEach((owner, components) ->
        components.forEach(each -> requireRemoved(owner.getClass(), each, reason)));
  }

  private void requireRemoved(Class<?> type, UnknownComponent component, String reason) {
    if (checkedVersions.add(List.of(component.origin(), component.reader()))
        && !values.schemas().wasRemoved(component)) {
      throw new RuntimeFailure.Invalid(
          "[%s] is unchanged, because this build does not know the component %s of %s and cannot keep it (%s); use the newer build, or after a rollback drop the component: write the value again with set or put, or remove and add the element"
              .formatted(name, component.name(), type.getName(), reason));
    }
  }
}
