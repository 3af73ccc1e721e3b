package io.cusinart.core.submission;

import io.cusinart.core.serialization.Payload;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Classes that nodes have reported as missing or different from the submitter's. Thread-safe.
 *
 * <p>The classes of a node do not change while it runs, so a report is valid until the node leaves.
 */
final class IncompatibleClasses {

  /**
   * Maximum number of reports, more than the number of classes that a program sends. Beyond it,
   * reports are not stored, so the node will be tried again and will reject the task each time.
   */
  static final int MAX_PER_NODE = 10_000;

  /** A map that is copied on each write. It is empty if all nodes run the same build. */
  private volatile Map<Long, Set<Long>> identitiesOf = Map.of();

  /** Records that the node cannot decode values of this class; returns whether that was unknown. */
  synchronized boolean add(long incarnation, long identity) {
    var all = new HashMap<>(identitiesOf);
    var more = new HashSet<>(all.getOrDefault(incarnation, Set.of()));
    if (more.size() < MAX_PER_NODE && more.add(identity)) {
      all.put(incarnation, more);
      identitiesOf = all;
      return true;
    }
    return false;
  }

  /** Forgets a node that has left the cluster for good. */
  synchronized void forget(long incarnation) {
    if (identitiesOf.containsKey(incarnation)) {
      var all = new HashMap<>(identitiesOf);
      all.remove(incarnation);
      identitiesOf = all;
    }
  }

  /** Returns the incarnations that cannot decode this task. */
  Set<Long> nodesWithoutClassesOf(EncodedTask task) {
    Map<Long, Set<Long>> all = identitiesOf;
    if (all.isEmpty()) {
      return Set.of();
    }
    var nodes = new HashSet<Long>();
    all.forEach((incarnation, identities) -> {
      if (anyOf(task.computation(), identities) || anyOf(task.input(), identities)) {
        nodes.add(incarnation);
      }
    });
    return Collections.unmodifiableSet(nodes);
  }

  private static boolean anyOf(Payload payload, Set<Long> identities) {
    for (long each : payload.classes()) {
      if (identities.contains(each)) {
        return true;
      }
    }
    return false;
  }
}
