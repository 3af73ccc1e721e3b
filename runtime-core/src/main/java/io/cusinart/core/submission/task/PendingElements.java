package io.cusinart.core.submission.task;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The elements of a batch that have no outcome yet, and the assignment of elements to attempts. Not
 * thread-safe: guarded by the lock of the task.
 *
 * <p>A reply names elements by their position among those assigned to its attempt. The first result
 * of an element counts, regardless of the attempt that it comes from. {@link TaskStateMachine}
 * decides whether an attempt's reply counts at all.
 *
 * <p>Not final so that a test can override {@link #isOpen} and show that it prevents duplicates.
 */
public class PendingElements {

  /**
   * Placeholder for an element that already has an outcome or was never assigned to the attempt.
   */
  public static final int LATE = -1;

  private final boolean[] ended;
  private final Map<Integer, int[]> assigned = new HashMap<>(2);
  private int pendingCount;
  private boolean failures;

  /** Creates a batch of {@code count} pending elements. */
  public PendingElements(int count) {
    this.ended = new boolean[count];
    this.pendingCount = count;
  }

  /** Records that an element has failed. */
  public final void recordFailure() {
    failures = true;
  }

  /** Returns whether an element has failed, although the batch itself may complete. */
  public final boolean hasFailures() {
    return failures;
  }

  /** Returns the number of all elements. */
  public final int total() {
    return ended.length;
  }

  /** Returns the number of pending elements. */
  public final int count() {
    return pendingCount;
  }

  /** Returns the indexes of the pending elements in ascending order. */
  public final int[] pendingIndexes() {
    var indexes = new int[pendingCount];
    int found = 0;
    for (int index = 0; index < ended.length && found < pendingCount; index++) {
      if (!ended[index]) {
        indexes[found++] = index;
      }
    }
    return indexes;
  }

  /** Assigns all pending elements to an attempt and returns their indexes. */
  public final int[] assignTo(int attempt) {
    int[] indexes = pendingIndexes();
    assigned.put(attempt, indexes);
    return indexes;
  }

  /**
   * Completes elements that were assigned to an attempt.
   *
   * @param first first position among the attempt's elements, from 0
   * @param count number of positions
   * @return for each position, the index of the element that has just completed, or {@link #LATE}
   */
  public final int[] complete(int attempt, int first, int count) {
    int[] indexes = openIndexes(attempt, first, count);
    complete(indexes);
    return indexes;
  }

  /** Completes the elements with these indexes, among which {@link #LATE} may occur. */
  public final void complete(int[] indexes) {
    for (int index : indexes) {
      if (index != LATE && !ended[index]) {
        pendingCount--;
        ended[index] = true;
      }
    }
  }

  /** Returns the indexes that {@link #complete(int, int, int)} would, and changes nothing. */
  public final int[] openIndexes(int attempt, int first, int count) {
    int[] places = assigned.getOrDefault(attempt, new int[0]);
    var indexes = new int[count];
    Arrays.fill(indexes, LATE);
    for (int i = Math.max(0, -first); i < count && first + i < places.length; i++) {
      int index = places[first + i];
      if (isOpen(index)) {
        indexes[i] = index;
      }
    }
    return indexes;
  }

  /** Returns whether the element has no outcome yet. */
  protected boolean isOpen(int index) {
    return !ended[index];
  }
}
