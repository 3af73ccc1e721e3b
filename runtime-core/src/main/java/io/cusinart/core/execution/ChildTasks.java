package io.cusinart.core.execution;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The unfinished tasks that a body has submitted. Thread-safe.
 *
 * <p>They are cancelled when the body is cancelled. If the body returns, its unfinished tasks
 * continue.
 */
final class ChildTasks {

  private enum State {
    OPEN,
    CANCELLED,
    DETACHED
  }

  private State state = State.OPEN;
  private Map<Object, Runnable> cancels = Map.of();
  private volatile int size;

  /**
   * Adds a task. {@code cancel} is run when the body is cancelled, or immediately if it already
   * was.
   */
  void add(Object task, Runnable cancel) {
    synchronized (this) {
      if (state == State.OPEN) {
        cancels = cancels.isEmpty() ? new HashMap<>() : cancels;
        cancels.put(task, cancel);
        size = cancels.size();
      }
      if (state != State.CANCELLED) {
        return;
      }
    }
    cancel.run();
  }

  /** Removes a task that has ended. */
  synchronized void remove(Object task) {
    if (!cancels.isEmpty()) {
      cancels.remove(task);
      size = cancels.size();
    }
  }

  /** Returns the number of unfinished tasks. */
  int size() {
    return size;
  }

  /**
   * Marks the body as cancelled and returns the actions that cancel its tasks. Tasks that are added
   * later are cancelled immediately.
   */
  List<Runnable> cancelAll() {
    return close(State.CANCELLED);
  }

  /** Marks the body as ended. Its unfinished tasks continue. */
  void detachAll() {
    var _ = close(State.DETACHED);
  }

  private synchronized List<Runnable> close(State end) {
    state = state == State.OPEN ? end : state;
    if (cancels.isEmpty()) {
      return List.of();
    }
    List<Runnable> all = List.copyOf(cancels.values());
    cancels = Map.of();
    size = 0;
    return all;
  }
}
