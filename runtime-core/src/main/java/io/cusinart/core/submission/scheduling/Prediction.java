package io.cusinart.core.submission.scheduling;

import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.settings.SchedulingSettings;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the times of one task on one node: queue wait, transfer and run. Immutable.
 *
 * <h2>Queue wait</h2>
 *
 * <p>The backlog B of a node is the work of others there (the reported backlog without this
 * submitter's share of it at that time, at least 0) plus the work that this submitter has in flight
 * now, both as predicted run times on that node. T is the number of tasks in B: the submitter's own
 * tasks, plus a share of the reported tasks that equals the others' share of the reported backlog.
 * With p processors
 *
 * <pre>    wait = B / p × max(0, T − p + 1) / T</pre>
 *
 * <p>The wait is zero while a processor is free (T &lt; p), no matter how long the others are busy.
 * It is 1/p of a task if each processor has exactly one, and approaches B / p, an even distribution
 * of the work, if the queue is long.
 *
 * <p>A blocking task runs on a thread of its own and does not wait for a processor. It does compete
 * for the node's connections, memory and carrier threads, so each blocking task that the submitter
 * has in flight there counts as a fixed wait. Without it, the nearest node would get them all.
 */
final class Prediction {

  /** Outweighs the noise of latencies after a few tasks, but not a transfer that takes seconds. */
  private static final long NANOS_PER_BLOCKING_TASK = 10_000_000;

  private final double latencyNanos;
  private final double nanosPerByte;

  Prediction(SchedulingSettings settings) {
    latencyNanos = (double) ClampedNanos.of(settings.transferLatency());
    nanosPerByte = 1e9 / settings.transferBytesPerSecond();
  }

  /**
   * Returns the node with the predicted times.
   *
   * @param runNanos predicted run time on that node
   * @param link the measurements of its link, or null to assume the settings
   */
  ScoredNode score(
      NodeView node,
      boolean self,
      TaskRequest request,
      Outstanding outstanding,
      long runNanos,
      @Nullable LinkEstimate link) {
    long incarnation = node.info().incarnation();
    Outstanding.Work out = outstanding.on(incarnation);
    int tasksOut = out.tasks();
    long wait =
        request.cost().blocking()
            ? NANOS_PER_BLOCKING_TASK * out.blockingTasks()
            : queueWait(node, out.nanos(), tasksOut);
    long transfer = self ? 0 : transferNanos(request.encodedBytes(), link);
    return new ScoredNode(node.info(), node.load(), self, tasksOut, wait, transfer, runNanos);
  }

  private long transferNanos(long bytes, @Nullable LinkEstimate link) {
    return link == null
        ? transferNanos(bytes)
        : link.transferNanos(bytes, latencyNanos, nanosPerByte);
  }

  /** Returns the time for sending this many bytes to another node. */
  long transferNanos(long bytes) {
    return ClampedNanos.of(latencyNanos + (double) bytes * nanosPerByte);
  }

  static long queueWait(NodeView node, long ownNanos, int ownTasks) {
    double backlog = (double) Math.max(0, ownNanos);
    double tasks = ownNanos > 0 ? Math.max(1, ownTasks) : 0;
    if (node.load().isPresent()) {
      LoadReport report = node.load().get();
      double others = (double) Math.max(0, report.backlogNanos() - node.outstandingAtReportNanos());
      if (others > 0) {
        double reported = (double) report.queued() + report.running();
        backlog += others;
        tasks += Math.max(1, reported * others / report.backlogNanos());
      }
    }
    if (backlog == 0) {
      return 0;
    }
    int processors = node.processors();
    return ClampedNanos.of(backlog / processors * Math.max(0, tasks - processors + 1) / tasks);
  }
}
