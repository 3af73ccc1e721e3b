package io.cusinart.core.submission;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Options;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Divides the recalled elements of a batch into smaller batches. Stateless. */
final class BatchSplitter {
  /** A part that is still too long is recalled and divided in turn. */
  static final int PARTS = 32;

  private BatchSplitter() {}

  /**
   * Removes the elements behind the first {@code kept} of an attempt from their batch, and returns
   * new batches of them. Elements keep their ids and their sink. Needs the lock of the batch.
   */
  static List<PendingTask> split(
      PendingTask entry,
      int attempt,
      int kept,
      Function<Options, TaskStateMachine> stateMachines,
      long nowNanos) {
    TaskBatch batch = requireNonNull(entry.batch);
    int[] indexes =
        Arrays.stream(batch.pending().complete(attempt, kept, batch.pending().total()))
            .filter(index -> index != PendingElements.LATE)
            .toArray();
    int limit = Math.ceilDiv(indexes.length, PARTS);
    var parts = new ArrayList<PendingTask>();
    int from = 0;
    for (int to = 1; to <= indexes.length; to++) {
      // The ids of a batch are consecutive, so a part cannot span a gap.
      if (to == indexes.length || to - from == limit || indexes[to] != indexes[to - 1] + 1) {
        parts.add(partOf(entry, Arrays.copyOfRange(indexes, from, to), stateMachines, nowNanos));
        from = to;
      }
    }
    entry.addParts(parts);
    return parts;
  }

  /** Returns a new batch of these consecutive elements. */
  static PendingTask partOf(
      PendingTask entry,
      int[] indexes,
      Function<Options, TaskStateMachine> stateMachines,
      long nowNanos) {
    return PendingTask.of(
        Request.Elements.idOf(entry.id, indexes[0]),
        entry.task.select(indexes),
        entry.termsOfParts(),
        stateMachines.apply(entry.task.options()),
        new TaskBatch(new PendingElements(indexes.length), requireNonNull(entry.batch).sink()),
        nowNanos);
  }
}
