package io.cusinart.core.records;

import org.jspecify.annotations.Nullable;

/**
 * The position of a value in a record, such as {@code Order.lines[2].price}. Immutable.
 *
 * @param step a component name, map key or index
 */
record ValuePath(@Nullable ValuePath parent, Kind kind, @Nullable Object step, int depth) {

  enum Kind {
    COMPONENT,
    KEY,
    INDEX
  }

  static ValuePath root(Class<?> type) {
    return new ValuePath(null, Kind.COMPONENT, type.getSimpleName(), 0);
  }

  ValuePath component(String name) {
    return child(Kind.COMPONENT, name);
  }

  ValuePath key(@Nullable Object key) {
    return child(Kind.KEY, key);
  }

  ValuePath index(int index) {
    return child(Kind.INDEX, index);
  }

  private ValuePath child(Kind childKind, @Nullable Object childStep) {
    return new ValuePath(this, childKind, childStep, depth + 1);
  }

  /** Returns the name of the innermost component. */
  String componentName() {
    return kind == Kind.COMPONENT || parent == null ? String.valueOf(step) : parent.componentName();
  }

  /** Returns true if the path has no index, so that inserting or removing cannot shift it. */
  boolean isStable() {
    return kind != Kind.INDEX && (parent == null || parent.isStable());
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    for (ValuePath each = this; each != null; each = each.parent) {
      text.insert(0, each.kind == Kind.COMPONENT ? "." + each.step : "[" + each.step + "]");
    }
    return text.substring(1);
  }
}
