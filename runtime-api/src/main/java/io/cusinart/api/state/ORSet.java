package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * A set. If an element is added and removed concurrently, it stays. Elements are compared by {@code
 * equals}.
 *
 * @param <E> the type of the elements, which must be serializable by the runtime
 */
public interface ORSet<E> extends Replicated<Set<E>> {

  @Override
  ORSet<E> at(Consistency consistency);

  /** Adds an element. */
  CompletionStage<Void> add(E element);

  /** Removes an element. */
  CompletionStage<Void> remove(E element);

  /** Returns whether the set contains an element. */
  CompletionStage<Boolean> contains(E element);

  /** Returns the number of elements. Unlike {@link #get()}, it does not copy them. */
  default CompletionStage<Integer> size() {
    return get().thenApply(Set::size);
  }

  @Override
  default Blocking<E> blocking() {
    return new Blocking<>(this);
  }

  /** The blocking view of a set. */
  final class Blocking<E> extends BlockingHandle<Set<E>> {

    private final ORSet<E> handle;

    private Blocking(ORSet<E> handle) {
      super(handle);
      this.handle = handle;
    }

    /** Adds an element. */
    public void add(E element) {
      Stages.join(handle.add(element));
    }

    /** Removes an element. */
    public void remove(E element) {
      Stages.join(handle.remove(element));
    }

    /** Returns whether the set contains an element. */
    public boolean contains(E element) {
      return Stages.join(handle.contains(element));
    }

    /** Returns the number of elements. */
    public int size() {
      return Stages.join(handle.size());
    }
  }
}
