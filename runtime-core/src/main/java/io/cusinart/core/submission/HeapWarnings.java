package io.cusinart.core.submission;

import io.cusinart.api.NodeState;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Reply;
import java.util.HashMap;
import java.util.Map;

/**
 * Applies workers' warnings about their heap to tasks, and withdraws the proof against a task whose
 * worker stays healthy: a task may well use most of a heap. Used by the submitter actor only.
 */
final class HeapWarnings {
  private static final long VALID_NANOS = 10_000_000_000L;

  private record Proof(long incarnation, long nanos) {}

  private final Map<TaskId, PendingTask> entries;
  private final ClusterViewBuilder views;
  private final Map<PendingTask, Proof> proofs = new HashMap<>();

  HeapWarnings(Map<TaskId, PendingTask> entries, ClusterViewBuilder views) {
    this.entries = entries;
    this.views = views;
  }

  void add(Reply.HeapWarning warning, long nowNanos) {
    PendingTask entry = entries.get(warning.key().task());
    if (entry == null) {
      return;
    }
    long incarnation = warning.key().incarnation();
    synchronized (entry) {
      entry.machine.blame().heapWarning(incarnation, warning.suspect(), warning.proven());
    }
    if (warning.proven()) {
      proofs.put(entry, new Proof(incarnation, nowNanos));
    }
  }

  void expire(long nowNanos) {
    proofs.entrySet().removeIf(each -> expire(each.getKey(), each.getValue(), nowNanos));
  }

  private boolean expire(PendingTask entry, Proof proof, long nowNanos) {
    if (nowNanos - proof.nanos() < VALID_NANOS
        || views.stateOf(proof.incarnation()) == NodeState.SUSPECTED) {
      return false;
    }
    synchronized (entry) {
      entry.machine.blame().heapRecovered();
    }
    return true;
  }
}
