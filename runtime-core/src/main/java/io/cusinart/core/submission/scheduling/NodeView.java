package io.cusinart.core.submission.scheduling;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.health.LoadReport;
import java.util.Optional;

/**
 * A node as one submitter sees it. Immutable.
 *
 * @param info the node
 * @param load its latest load report; without one, the node is treated as idle with one processor
 * @param outstandingAtReportNanos {@link Outstanding#nanosOn} of this submitter when the report
 *     arrived, without the task whose result carried the report; distinguishes the submitter's own
 *     share of the reported backlog from that of others. 0 without a report
 */
public record NodeView(NodeInfo info, Optional<LoadReport> load, long outstandingAtReportNanos) {

  /** Creates the view of a node that has not reported its load. */
  public static NodeView withoutReport(NodeInfo info) {
    return new NodeView(info, Optional.empty(), 0);
  }

  /** Returns the heap limit; {@code Long.MAX_VALUE} if the node has not reported its load. */
  long heapMaxBytes() {
    return load.isPresent() ? load.get().heapMaxBytes() : Long.MAX_VALUE;
  }

  /** Returns whether this much heap is free according to the load report, if there is one. */
  boolean reportsFreeHeap(long bytes) {
    return load.isEmpty() || bytes <= load.get().heapFreeBytes();
  }

  /** Returns the number of processors; 1 if the node has not reported its load. */
  int processors() {
    return load.isPresent() ? Math.max(1, load.get().processors()) : 1;
  }
}
