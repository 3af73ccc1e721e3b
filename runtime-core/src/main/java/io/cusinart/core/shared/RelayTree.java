package io.cusinart.core.shared;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Decides from whom each worker reads one shared value, so that its owner sends it once. Workers
 * are identified by their incarnations. Thread-safe.
 *
 * <p>The workers form a complete tree in the order of their first requests, as the elements of a
 * d-ary heap do. A worker keeps its place in that order and reads only from an earlier one, so
 * workers never wait for each other in a cycle, whichever of them fail.
 */
final class RelayTree {
  /** A value up to this size arrives sooner from its owner. */
  static final int MAX_DIRECT_BYTES = 32 * 1_024;

  /**
   * The owner sends up to this many bytes to all workers together sooner than they pass them on.
   */
  private static final int MAX_DIRECT_TOTAL_BYTES = 512 * 1_024;

  /** Stands for the owner, or for no relay. */
  static final long NONE = 0;

  /** The number of workers that read from one relay while none has failed. */
  static final int FAN_OUT = 4;

  /** The readers in the order of their first requests; true for those that may serve others. */
  private final SequencedMap<Long, Boolean> serving = new LinkedHashMap<>();

  /** Returns whether a value of this size is worth passing on among this many workers. */
  static boolean paysOff(int bytes, int workers) {
    return bytes > MAX_DIRECT_BYTES && (long) bytes * workers > MAX_DIRECT_TOTAL_BYTES;
  }

  /**
   * Returns the relay of a worker, or {@link #NONE} if it reads from the owner.
   *
   * @param failed the relay that has not served this worker. It is not named again unless it asks
   *     for the value itself
   * @param trusted the workers that are not suspected
   */
  synchronized long relayFor(long reader, long failed, Set<Long> trusted) {
    serving.replace(failed, false);
    serving.put(reader, true);
    var earlier = new ArrayList<Long>();
    for (Map.Entry<Long, Boolean> each : serving.entrySet()) {
      if (each.getKey() == reader) {
        break;
      }
      if (each.getValue() && trusted.contains(each.getKey())) {
        earlier.add(each.getKey());
      }
    }
    if (earlier.isEmpty()) {
      return NONE;
    }
    // The latest worker has the fewest readers, and is the least likely to have dropped its copy.
    return failed == NONE ? earlier.get((earlier.size() - 1) / FAN_OUT) : earlier.getLast();
  }

  /** Forgets a worker that has left the cluster. */
  synchronized void remove(long reader) {
    serving.remove(reader);
  }
}
