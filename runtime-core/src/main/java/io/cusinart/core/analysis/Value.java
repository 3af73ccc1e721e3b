package io.cusinart.core.analysis;

import io.cusinart.core.analysis.Variable.Role;
import io.cusinart.core.analysis.Variable.Source;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All that an operand or a local variable may hold at one instruction. Immutable. */
final class Value {

  /** Null, or the result of a method that has not returned yet. */
  static final Value NONE = new Value(Set.of(), false, null);

  /** A value that comes from no variable. */
  static final Value UNKNOWN = new Value(Set.of(), true, null);

  final Set<Source> sources;

  /** True if the value may also come from no variable. */
  final boolean unknown;

  /** The text of a string constant, or the exact class of an object; else null. */
  final @Nullable Object constant;

  private Value(Set<Source> sources, boolean unknown, @Nullable Object constant) {
    this.sources = sources;
    this.unknown = unknown;
    this.constant = constant;
  }

  static Value of(Source source) {
    return new Value(Set.of(source), false, null);
  }

  static Value ofText(String text) {
    return new Value(Set.of(), true, text);
  }

  static Value ofClass(@Nullable Class<?> exact) {
    return new Value(Set.of(), true, exact);
  }

  /** Returns the value that may be this one or another. */
  Value or(Value other) {
    if (other.equals(NONE) || equals(other)) {
      return this;
    } else if (equals(NONE)) {
      return other;
    }
    var all = new LinkedHashSet<>(sources);
    all.addAll(other.sources);
    return new Value(all, unknown || other.unknown, null);
  }

  /** Returns a value that has another role for the same variables. */
  Value as(Role role) {
    Value derived = unknown ? UNKNOWN : NONE;
    for (Source each : sources) {
      derived = derived.or(each.variable().as(role));
    }
    return derived;
  }

  /** Tests if the value may be a captured generator, and comes from no other variable. */
  boolean isGenerator() {
    for (Source each : sources) {
      if (each.role != Role.SELF || each.variable().kind != Variable.Kind.GENERATOR) {
        return false;
      }
    }
    return !sources.isEmpty();
  }

  /** Records that the value affects the task, but is not changed or kept. */
  void markRead() {
    for (Source each : sources) {
      each.variable().add(Use.READ);
    }
  }

  /** Records that unknown code may get the elements of this container, or this element. */
  void markElementsEscaped() {
    for (Source each : sources) {
      each.variable().add(Use.READ);
      if (each.role != Role.RESULT) {
        each.variable().add(Use.ELEMENT_ESCAPE);
      }
    }
  }

  /** Returns the union of some values. */
  static Value anyOf(List<Value> values) {
    Value all = NONE;
    for (Value each : values) {
      all = all.or(each);
    }
    return all;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Value value
        && unknown == value.unknown
        && sources.equals(value.sources)
        && Objects.equals(constant, value.constant);
  }

  @Override
  public int hashCode() {
    return 31 * sources.hashCode() + Objects.hashCode(constant);
  }
}
