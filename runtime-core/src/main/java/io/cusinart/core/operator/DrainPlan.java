package io.cusinart.core.operator;

import io.cusinart.core.operator.OperatorReply.Drain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The expected consequences of draining a node. Pure.
 *
 * @param waiting attempts in the node's queues, which would be returned to their submitters
 * @param running attempts that run on the node and may complete
 * @param submitted tasks that the node itself submitted and that have not ended
 * @param averageRun average run time of tasks on this node; zero if none has completed
 * @param deadline time limit for the drain
 * @param others other workers that are up
 * @param size number of workers in the complete cluster; 0 if it is not configured
 */
record DrainPlan(
    int waiting,
    int running,
    int submitted,
    Duration averageRun,
    Duration deadline,
    int others,
    int size) {

  /** Time to leave the cluster and end the process, measured on an idle node. */
  private static final Duration LEAVING = Duration.ofSeconds(2);

  /**
   * Estimates the time that the drain takes. Running tasks are assumed to be half done on average.
   * If no task has completed yet, the estimate is the deadline.
   */
  private Duration estimatedTime() {
    if (running + submitted == 0) {
      return LEAVING;
    }
    Duration work = averageRun.isZero() ? deadline : averageRun.dividedBy(2);
    return (work.compareTo(deadline) < 0 ? work : deadline).plus(LEAVING);
  }

  private List<String> warnings() {
    var warnings = new ArrayList<String>();
    if (others == 0) {
      warnings.add(
          "no other worker is up: waiting tasks are rejected, and no task runs until a worker"
              + " joins");
    }
    int majority = size / 2 + 1;
    if (size > 1 && others < majority) {
      warnings.add(
          String.format(
              Locale.ROOT,
              "state loses its majority: %d of %d workers stay up and %d are needed"
                  + " (cusinart.cluster.size); until another one is up, operations on state that"
                  + " need a majority fail",
              others,
              size,
              majority));
    }
    if (running > 0 && averageRun.compareTo(deadline) > 0) {
      warnings.add(
          "tasks on this node run for %s on average: those still running after %s are interrupted, and retried on another node if they may be"
              .formatted(seconds(averageRun), seconds(deadline)));
    }
    return warnings;
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
  }

  /** Tests if the drain would leave the cluster without a worker. */
  boolean leavesNoWorker() {
    return others == 0;
  }

  Drain reply(String node, boolean begun) {
    return reply(node, begun, List.of());
  }

  /** Returns the reply, with the notes of the services before the plan's own warnings. */
  Drain reply(String node, boolean begun, List<String> notes) {
    return new Drain(
        node,
        begun,
        waiting,
        running,
        submitted,
        estimatedTime().toMillis(),
        deadline.plus(LEAVING).toMillis(),
        Stream.concat(notes.stream(), warnings().stream()).toList());
  }
}
