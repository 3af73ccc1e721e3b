package io.cusinart.core.serialization.objects;

import io.cusinart.core.serialization.objects.ObjectLayout.Fixed;
import io.cusinart.core.serialization.objects.ObjectLayout.Holder;
import io.cusinart.core.serialization.objects.ObjectLayout.Leaf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects in which a snapshot has nothing to restore, by a depth-first search with
 * memoization. Of a state that shares structure with an earlier one, little more than the new
 * objects is read. An unmodifiable view is judged by the elements that it has at first.
 * Thread-safe.
 */
public final class ImmutabilityCache {

  /** A result is kept once it saves reading this many parts, which bounds the cache's memory. */
  public static final int MIN_PARTS = 32;

  /** An object on the path of the search. */
  private final class Visit {
    final Object value;
    final List<Object> unvisited = new ArrayList<>();

    /** The number of parts that a later search would read again. */
    long cost;

    private @Nullable Class<?> leafClass;

    Visit(Object value, ObjectLayout layout) {
      this.value = value;
      if (layout instanceof Holder holder) {
        holder.read().apply(value).forEach(this::addPart);
      } else if (layout instanceof Fixed fixed) {
        // The layout would copy the elements of a collection.
        switch (value) {
          case Map<?, ?> map when !(value instanceof Record) ->
              map.forEach((key, element) -> {
                addPart(key);
                addPart(element);
              });
          case Collection<?> all when !(value instanceof Record) -> all.forEach(this::addPart);
          default -> fixed.read().apply(value).forEach(this::addPart);
        }
      }
    }

    private void addPart(@Nullable Object part) {
      cost++;
      if (part == null || part instanceof String || part.getClass() == leafClass) {
        return;
      }
      if (!(layouts.apply(part) instanceof Leaf)) {
        unvisited.add(part);
      } else if (!part.getClass().isArray()) { // Only an empty array is a leaf.
        leafClass = part.getClass();
      }
    }
  }

  private final WeakIdentityMap<Boolean> results = new WeakIdentityMap<>();
  private final Function<Object, ObjectLayout> layouts;

  /** Creates an empty cache, which keeps no object alive. */
  public ImmutabilityCache() {
    this(ObjectLayouts::ofPart);
  }

  /** Creates a cache with other layouts. One that is a leaf must be so for the whole class. */
  ImmutabilityCache(Function<Object, ObjectLayout> layouts) {
    this.layouts = layouts;
  }

  /**
   * Tests if no mutable object can be reached from a value. Also returns false for a cycle, and for
   * a container of more than {@code maxParts}, which a program may recreate in each command.
   */
  public boolean isImmutable(Object value, ObjectLayout layout, long maxParts) {
    return new Search(maxParts).run(value, layout);
  }

  /** One search. It needs no recursion, so chains may have any length. */
  private final class Search {
    private final ArrayDeque<Visit> path = new ArrayDeque<>(4);
    private final Set<Object> onPath = Collections.newSetFromMap(new IdentityHashMap<>(4));
    private final long maxParts;

    Search(long maxParts) {
      this.maxParts = maxParts;
    }

    boolean run(Object value, ObjectLayout layout) {
      boolean immutable = enter(value, layout);
      while (!path.isEmpty()) {
        List<Object> unvisited = path.getLast().unvisited;
        if (immutable && !unvisited.isEmpty()) {
          Object part = unvisited.removeLast();
          immutable = enter(part, layouts.apply(part));
        } else {
          leave(immutable);
        }
      }
      return immutable;
    }

    /** Returns false if the search has failed at this object. */
    private boolean enter(Object value, ObjectLayout layout) {
      Boolean known = results.get(value);
      if (known != null) {
        return known;
      }
      if (layout.mutable() || ObjectLayouts.sizeOf(value) > maxParts || !onPath.add(value)) {
        return false;
      }
      path.addLast(new Visit(value, layout));
      return true;
    }

    private void leave(boolean immutable) {
      Visit done = path.removeLast();
      onPath.remove(done.value);
      if (done.cost >= MIN_PARTS) {
        results.put(done.value, immutable);
      } else if (!path.isEmpty()) {
        path.getLast().cost += done.cost;
      }
    }
  }
}
