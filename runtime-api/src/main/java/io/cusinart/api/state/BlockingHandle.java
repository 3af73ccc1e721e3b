package io.cusinart.api.state;

import io.cusinart.api.Stages;
import java.util.function.UnaryOperator;

/**
 * A view of a handle whose calls wait for their result, with the consistency of that handle.
 * Thread-safe. Each call throws the failure that {@link Replicated} describes for its stage, as by
 * {@link Stages#join}.
 *
 * @param <V> the type of the value as read; immutable
 */
public class BlockingHandle<V> {

  private final Replicated<V> handle;

  BlockingHandle(Replicated<V> handle) {
    this.handle = handle;
  }

  /** Returns the current value. */
  public V get() {
    return Stages.join(handle.get());
  }

  /**
   * Replaces the value by the result of a function and returns it, see {@link Replicated#update}.
   * The function receives the value that {@link #get} would return, at any consistency.
   */
  public V update(UnaryOperator<V> change) {
    return Stages.join(handle.update(change));
  }

  /** Deletes the value and its name. */
  public void delete() {
    Stages.join(handle.delete());
  }
}
