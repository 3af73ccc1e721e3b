package io.cusinart.core.operator.history;

import io.cusinart.api.TaskId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The reports that clients have handed over, up to a total size. Thread-safe. */
final class TraceArchive {
  private record Entry(TaskId first, TraceReport report) {
    boolean covers(TaskId task) {
      long offset = task.sequence() - first.sequence();
      return task.submitter() == first.submitter() && offset >= 0 && offset < report.elements();
    }
  }

  private final long maxBytes;

  // Guarded by this object. The first entry is evicted last.
  private final Deque<Entry> entries = new ArrayDeque<>();
  private long bytes;

  TraceArchive(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds the reports of one client, the most important first, and evicts the oldest. */
  synchronized void addAll(List<TraceReport> reports) {
    for (TraceReport each : reports.reversed()) {
      entries.addFirst(new Entry(TaskId.parse(each.task()), each));
      bytes += each.bytes();
      while (bytes > maxBytes) {
        bytes -= entries.removeLast().report().bytes();
      }
    }
  }

  synchronized Optional<TraceReport> find(TaskId task) {
    return entries.stream()
        .filter(each -> each.covers(task))
        .findFirst()
        .map(each -> each.report().forTask(task.toString()));
  }
}
