package io.cusinart.core.internal.blocks;

import io.cusinart.api.TaskId;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Collects the results that their owner has released, so that a graph of small tasks does not make
 * a call for each of them. A full batch is sent at once. Thread-safe.
 */
final class ReleaseBatcher {

  private final Executor later;
  private final BiConsumer<PeerId, List<TaskId>> send;
  private Map<PeerId, List<TaskId>> waiting = new HashMap<>();

  /**
   * Creates a batcher.
   *
   * @param later runs an action after the time for which releases are collected
   * @param send sends a batch of at most {@link BlockProtocol#MAX_ENTRIES} to their holder
   */
  ReleaseBatcher(Executor later, BiConsumer<PeerId, List<TaskId>> send) {
    this.later = later;
    this.send = send;
  }

  void add(PeerId holder, List<TaskId> runs) {
    var full = new ArrayList<List<TaskId>>();
    boolean first;
    synchronized (this) {
      first = waiting.isEmpty();
      List<TaskId> batch = waiting.computeIfAbsent(holder, _ -> new ArrayList<>());
      for (TaskId run : runs) {
        batch.add(run);
        if (batch.size() == BlockProtocol.MAX_ENTRIES) {
          full.add(List.copyOf(batch));
          batch.clear();
        }
      }
    }
    full.forEach(batch -> send.accept(holder, batch));
    if (first) {
      later.execute(this::flush);
    }
  }

  private void flush() {
    Map<PeerId, List<TaskId>> batches;
    synchronized (this) {
      batches = waiting;
      waiting = new HashMap<>();
    }
    batches.values().removeIf(List::isEmpty);
    batches.forEach(send);
  }
}
