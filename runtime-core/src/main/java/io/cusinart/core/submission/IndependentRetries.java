package io.cusinart.core.submission;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Options;
import io.cusinart.api.Receipt;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.submission.placement.Lateness;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.TaskAction;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Gives each input of a batch that blocks or has {@link Options#retryFailures} attempts of its own.
 * The inputs share only their first attempt. One that needs another, because it has failed, was
 * lost or is hedged, continues as a batch of one, so that no other input can delay or fail it.
 *
 * <p>Thread-safe. Methods that take a task need its lock. The caller must submit the returned
 * tasks.
 */
record IndependentRetries(
    Function<Options, TaskStateMachine> stateMachines,
    TaskDriver driver,
    SubmitterEnvironment environment) {

  /** Returns whether the task must be separated before it gets a second attempt. */
  static boolean applyTo(PendingTask entry) {
    return entry.batch != null
        && entry.task.hasIndependentElements()
        && entry.batch.pending().count() > 1;
  }

  /** Separates an element that has thrown in an open attempt, and starts its backoff. */
  PendingTask retry(
      PendingTask entry,
      int element,
      AttemptKey key,
      AttemptResult.Failed failure,
      Reply.Timing share) {
    PendingTask part = detach(entry, element);
    TaskAction next =
        part.machine.attemptEnded(
            key.number(), key.incarnation(), failure, share.queuedNanos(), share.ranNanos());
    if (next instanceof TaskAction.Pause pause) {
      part.startPause(pause, environment.random(), environment.nanoTime());
    }
    return part;
  }

  /** Separates the batches that wait for another attempt, or need a hedge. */
  List<PendingTask> sweep(Collection<PendingTask> entries, long nowNanos) {
    var parts = new ArrayList<PendingTask>();
    for (PendingTask entry : entries) {
      if (entry.batch != null) {
        synchronized (entry) {
          if (applyTo(entry) && (awaitsRetry(entry.machine) || claimHedge(entry, nowNanos))) {
            parts.addAll(separate(entry));
            driver.applyEvent(entry, TaskStateMachine::retryPlacement);
          }
        }
      }
    }
    return parts;
  }

  private static boolean awaitsRetry(TaskStateMachine machine) {
    return machine.isParked()
        && machine.startedOrLost() > 0
        && !machine.isCancelled()
        && !machine.hasEnded();
  }

  /** A worker that still answers has by then returned all elements but the running one. */
  private boolean claimHedge(PendingTask entry, long nowNanos) {
    Charge sent = entry.charges.only();
    return sent != null
        && nowNanos - sent.sentNanos() >= Lateness.MIN_OVERDUE_NANOS
        && !entry.mayRecall(sent.attempt())
        && driver.claimHedge(entry, nowNanos);
  }

  /** Leaves only the first pending element in the batch, which alone can still get a reply. */
  private List<PendingTask> separate(PendingTask entry) {
    int[] elements = requireNonNull(entry.batch).pending().pendingIndexes();
    List<PendingTask> parts =
        Arrays.stream(elements).skip(1).mapToObj(each -> detach(entry, each)).toList();
    for (PendingTask part : parts) {
      // An attempt on a suspected node stays outstanding, so that the node's death counts.
      part.machine.outstanding().stream()
          .filter(each -> each.end() == Receipt.End.OPEN)
          .forEach(each -> part.machine.attemptMissing(each.number(), each.incarnation()));
    }
    entry.addParts(parts);
    return parts;
  }

  private PendingTask detach(PendingTask entry, int element) {
    int[] indexes = {element};
    requireNonNull(entry.batch).pending().complete(indexes);
    PendingTask part = BatchSplitter.partOf(entry, indexes, stateMachines, environment.nanoTime());
    part.continueAfter(entry);
    return part;
  }
}
