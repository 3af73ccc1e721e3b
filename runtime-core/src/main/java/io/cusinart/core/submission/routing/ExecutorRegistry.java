package io.cusinart.core.submission.routing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The executors listed by the receptionist, and those among them that are watched and receive
 * tasks. Not thread-safe.
 *
 * <p>An executor is listed as soon as its node joins, which is too early to watch it: on an address
 * from which a node was removed before, Pekko immediately reports the watched actor as terminated
 * unless a member is up there ({@code ClusterRemoteWatcher.addWatch}), and the executor is not
 * listed a second time. An executor is therefore watched once its node is up, and again if it was
 * reported as terminated while it is listed and its node is up.
 *
 * @param <E> type of a reference to an executor
 */
final class ExecutorRegistry<E> {

  private final Map<Long, E> listed = new HashMap<>();
  private final Map<Long, E> added = new HashMap<>();
  private final Map<Long, E> watched = new HashMap<>();

  /** Replaces the listed executors. */
  void replaceListed(Map<Long, E> now) {
    listed.clear();
    listed.putAll(now);
    listed.putAll(added);
  }

  /** Adds an executor that the receptionist may never list. It stays until it terminates. */
  void add(long incarnation, E executor) {
    added.put(incarnation, executor);
    listed.put(incarnation, executor);
  }

  /**
   * Marks the listed executors on nodes that are up as watched; returns the incarnations of the new
   * ones.
   */
  List<Long> watchNew(LongPredicate up) {
    var fresh = new ArrayList<Long>();
    listed.forEach((incarnation, executor) -> {
      if (!executor.equals(watched.get(incarnation)) && up.test(incarnation)) {
        watched.put(incarnation, executor);
        fresh.add(incarnation);
      }
    });
    return fresh;
  }

  /**
   * Removes a terminated executor from the watched ones; returns false if it was not among them.
   */
  boolean unwatch(long incarnation, E executor) {
    if (added.remove(incarnation, executor)) {
      listed.remove(incarnation);
    }
    return watched.remove(incarnation, executor);
  }

  /** Returns the watched executor of a node, if any. */
  Optional<E> find(long incarnation) {
    return Optional.ofNullable(watched.get(incarnation));
  }

  /** Returns the watched executors by incarnation. */
  Map<Long, E> watched() {
    return Map.copyOf(watched);
  }
}
