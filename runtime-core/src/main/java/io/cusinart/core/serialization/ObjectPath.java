package io.cusinart.core.serialization;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The current position in an object graph, such as {@code Order.lines[3].price}, with a limit on
 * its depth. When a serializer throws an exception, the path stays as it is, so that the error
 * message can show it. Not thread-safe.
 *
 * <p>The depth is limited here because the exception of {@code Kryo.setMaxDepth} cannot be
 * distinguished from others. Kryo's own limit remains as a second safeguard.
 */
final class ObjectPath {

  private static final int MAX_SHOWN = 10;
  private static final int NO_INDEX = -1;

  /** A field, an element or one of several parts with the same name. */
  record Step(@Nullable String name, int index) {
    @Override
    public String toString() {
      return (name == null ? "" : "." + name) + (index == NO_INDEX ? "" : "[" + index + "]");
    }
  }

  private final int maxDepth;
  private final @Nullable String[] names;
  private final int[] indices;
  private String root = "value";
  private int depth;

  ObjectPath(int maxDepth) {
    this.maxDepth = maxDepth;
    this.names = new @Nullable String[maxDepth];
    this.indices = new int[maxDepth];
  }

  /** Starts a new path at a root with this name. */
  void reset(String newRoot) {
    root = newRoot;
    depth = 0;
  }

  /** Descends to the field with this name. */
  void enter(String name) {
    push(name, NO_INDEX);
  }

  /** Descends to the element at this index. */
  void enter(int index) {
    push(null, index);
  }

  /** Descends to one of several parts with the same name, shown as {@code key[3]}. */
  void enter(String name, int index) {
    push(name, index);
  }

  /** Ascends by one level. */
  void leave() {
    depth--;
  }

  /** Returns the last step; null at the root. */
  @Nullable Step lastStep() {
    return depth == 0 ? null : new Step(names[depth - 1], indices[depth - 1]);
  }

  /** Makes the path begin with these steps, of which only the first are shown. */
  void insertAfterRoot(Collection<Step> steps) {
    var text = new StringBuilder(root);
    steps.stream().limit(MAX_SHOWN).forEach(text::append);
    root = steps.size() > MAX_SHOWN ? text + "..." : text.toString();
  }

  private void push(@Nullable String name, int index) {
    if (depth == maxDepth) {
      throw new UnsupportedTypeException(
          "is nested deeper than %d; break the cycle, flatten it, or raise %s"
              .formatted(maxDepth, "cusinart.serialization.max-depth"));
    }
    names[depth] = name;
    indices[depth] = index;
    depth++;
  }

  @Override
  public String toString() {
    var text = new StringBuilder(root);
    for (int i = 0; i < Math.min(depth, MAX_SHOWN); i++) {
      text.append(new Step(names[i], indices[i]));
    }
    return depth > MAX_SHOWN ? text.append("...").toString() : text.toString();
  }
}
