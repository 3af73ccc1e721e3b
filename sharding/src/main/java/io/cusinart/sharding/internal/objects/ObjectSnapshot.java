package io.cusinart.sharding.internal.objects;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.serialization.objects.ImmutabilityCache;
import io.cusinart.core.serialization.objects.ObjectLayout;
import io.cusinart.core.serialization.objects.ObjectLayout.Fixed;
import io.cusinart.core.serialization.objects.ObjectLayout.Flat;
import io.cusinart.core.serialization.objects.ObjectLayout.Holder;
import io.cusinart.core.serialization.objects.ObjectLayout.Leaf;
import io.cusinart.core.serialization.objects.ObjectLayouts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The content that an object, and all data to which it refers, had at one moment. It yields copies
 * with that content, or writes the content back. Several threads may make copies at once.
 *
 * @param <T> the type of the object
 */
public final class ObjectSnapshot<T> {

  /** Later objects are tested only if they are large, since a failed test reads them twice. */
  private static final int MAX_SMALL_TESTS = 64;

  /** One object of the graph. */
  private static final class Node {
    final Object value;
    final ObjectLayout layout;
    final List<Node> referrers = new ArrayList<>(1);

    /** The recorded parts; for a flat object, its copy. */
    List<@Nullable Object> parts = new ArrayList<>(0);

    /** True if this object, or one that can be reached from it, is mutable. */
    boolean mayChange;

    Node(Object value, ObjectLayout layout) {
      this.value = value;
      this.layout = layout;
    }
  }

  private final T root;
  private final IdentityHashMap<Object, Node> nodes = new IdentityHashMap<>(2);

  /** The nodes in breadth-first order. */
  private final List<Node> order = new ArrayList<>();

  private final long maxParts;
  private final @Nullable ImmutabilityCache immutables;
  private final boolean complete;
  private int smallTests;
  private int copiedObjects;
  private @Nullable Class<?> sharedClass;

  private ObjectSnapshot(T root, long maxParts, @Nullable ImmutabilityCache immutables) {
    this.root = root;
    this.maxParts = maxParts;
    this.immutables = immutables;
    this.complete = readAll();
    markWhatMayChange();
  }

  /** Records an object of any size. */
  public static <T> ObjectSnapshot<T> of(T root) {
    return new ObjectSnapshot<>(root, Long.MAX_VALUE, null);
  }

  /**
   * Records an object in order to {@link #restore} it, and skips its immutable parts. If the rest
   * has more than this number of fields, elements, keys and values, it cannot be restored.
   */
  public static <T> ObjectSnapshot<T> of(T root, long maxParts, ImmutabilityCache immutables) {
    return new ObjectSnapshot<>(root, maxParts, immutables);
  }

  private boolean readAll() {
    try {
      add(root, ObjectLayouts.ofRoot(root), null);
      long count = 0;
      for (int i = 0; i < order.size(); i++) {
        Node node = order.get(i);
        long size = ObjectLayouts.sizeOf(node.value);
        if (count + size > maxParts) {
          return false;
        }
        read(node);
        count += Math.max(size, node.parts.size());
      }
      return true;
    } catch (RuntimeException | LinkageError _) { // a stale view, or a field of a missing class
      return false;
    }
  }

  private void read(Node node) {
    switch (node.layout) {
      case Flat flat -> node.parts.add(flat.copy().apply(node.value));
      case Holder holder -> addParts(node, holder.read().apply(node.value));
      case Fixed fixed -> addParts(node, fixed.read().apply(node.value));
      case Leaf _ -> {}
    }
  }

  private void addParts(Node node, List<@Nullable Object> parts) {
    node.parts = parts;
    for (Object each : parts) {
      add(each, ObjectLayouts.ofPart(each), node);
    }
  }

  private void add(@Nullable Object value, ObjectLayout layout, @Nullable Node referrer) {
    if (value == null || layout == Leaf.CONSTANT) {
      return;
    }
    Node node = nodes.get(value);
    if (node == null) {
      if (layout == Leaf.SHARED) {
        sharedClass = value.getClass();
        return;
      }
      if (canSkip(value, layout)) {
        return;
      }
      node = new Node(value, layout);
      nodes.put(value, node);
      order.add(node);
    }
    if (referrer != null) {
      node.referrers.add(referrer);
    }
  }

  private boolean canSkip(Object value, ObjectLayout layout) {
    return immutables != null
        && !layout.mutable()
        && (ObjectLayouts.sizeOf(value) >= ImmutabilityCache.MIN_PARTS
            || smallTests++ < MAX_SMALL_TESTS)
        && immutables.isImmutable(value, layout, maxParts);
  }

  private void markWhatMayChange() {
    var pending = new ArrayDeque<Node>();
    for (Node each : order) {
      if (each.layout.mutable()) {
        pending.add(each);
      }
    }
    for (Node next; (next = pending.poll()) != null; ) {
      if (!next.mayChange) {
        next.mayChange = true;
        copiedObjects++;
        pending.addAll(next.referrers);
      }
    }
  }

  /** Returns the number of fields, elements, keys and values of the objects that a copy creates. */
  public long countCopiedParts() {
    return order.stream()
        .filter(each -> each.mayChange)
        .mapToLong(each -> Math.max(ObjectLayouts.sizeOf(each.value), each.parts.size()))
        .sum();
  }

  /** Tests if each object that may change is copied, has one referrer, and is of a given kind. */
  public boolean isTreeOf(Predicate<Class<?>> kind) {
    boolean tree = sharedClass == null;
    for (int i = 0; tree && i < order.size(); i++) {
      Node node = order.get(i);
      tree = !node.mayChange || (node.referrers.size() <= 1 && kind.test(node.value.getClass()));
    }
    return tree;
  }

  /** Returns the class of an object that may change, but is neither copied nor restored. */
  public Optional<Class<?>> findSharedClass() {
    return Optional.ofNullable(sharedClass);
  }

  /**
   * Returns an object with the recorded content; empty if none can be created. Immutable objects
   * are not copied, so the result may be the original.
   */
  @SuppressWarnings("unchecked") // A copy has the public types of its original.
  public Optional<T> copy() {
    try {
      return complete
          ? Optional.ofNullable((T) copyOf(root, new IdentityHashMap<>(copiedObjects)))
          : Optional.empty();
    } catch (RuntimeException | StackOverflowError _) { // from a constructor, or a very long chain
      return Optional.empty();
    }
  }

  private @Nullable Object copyOf(@Nullable Object value, IdentityHashMap<Node, Object> copies) {
    Node node = nodes.get(value);
    if (node == null || !node.mayChange) {
      return value;
    }
    if (!copies.containsKey(node)) {
      switch (node.layout) {
        case Flat flat ->
            copies.put(node, flat.copy().apply(requireNonNull(node.parts.getFirst())));
        case Holder holder -> {
          Object copy = holder.allocate().apply(node.value);
          copies.put(node, copy);
          holder.write().accept(copy, copyParts(node, copies));
        }
        case Fixed fixed -> {
          // A cycle through one of the parts may already create the copy.
          List<@Nullable Object> parts = copyParts(node, copies);
          copies.computeIfAbsent(node, _ -> fixed.create().apply(node.value, parts));
        }
        case Leaf _ -> {}
      }
    }
    return copies.get(node);
  }

  private List<@Nullable Object> copyParts(Node node, IdentityHashMap<Node, Object> copies) {
    List<@Nullable Object> parts = new ArrayList<>(node.parts.size());
    for (Object each : node.parts) {
      parts.add(copyOf(each, copies));
    }
    return parts;
  }

  /**
   * Undoes the changes of the recorded objects, which keep their identities. Returns false if some
   * changes may remain.
   */
  public boolean restore() {
    boolean restored = false;
    // The second pass is for a view that came before its collection.
    for (int pass = 0; complete && !restored && pass < 2; pass++) {
      restored = restoreAll();
    }
    return restored;
  }

  /** Begins with the deepest objects, so that keys are restored before their maps. */
  private boolean restoreAll() {
    boolean restored = true;
    for (Node each : order.reversed()) {
      try {
        if (each.layout instanceof Flat flat) {
          flat.assign().accept(each.value, requireNonNull(each.parts.getFirst()));
        } else if (each.layout instanceof Holder holder
            && holder.mutable()
            && !areIdentical(holder.read().apply(each.value), each.parts)) {
          holder.write().accept(each.value, each.parts);
        }
      } catch (RuntimeException _) { // from a view, or from the code of an element
        restored = false;
      }
    }
    return restored;
  }

  @SuppressWarnings("ReferenceEquality") // An equal object may have another content.
  private static boolean areIdentical(List<@Nullable Object> one, List<@Nullable Object> other) {
    boolean same = one.size() == other.size();
    for (int i = 0; same && i < one.size(); i++) {
      same = one.get(i) == other.get(i);
    }
    return same;
  }
}
