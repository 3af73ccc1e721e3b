package io.cusinart.core.submission;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.scheduling.WorkerWindows;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.task.AttemptResult;
import io.cusinart.core.task.TaskAction;
import java.util.List;
import java.util.function.Consumer;

/**
 * Handles the results that executors send: ends tasks and batches, and records their run times for
 * later predictions. Thread-safe; everything happens on the calling thread, under the lock of the
 * task concerned.
 */
final class AttemptResultHandler {

  private final PendingTasks.Dependencies dependencies;
  private final TaskDriver driver;
  private final WaitTimes waits;
  private final WorkerWindows windows;
  private final ResultSizes resultSizes;
  private final CostRecorder costs;

  AttemptResultHandler(
      PendingTasks.Dependencies dependencies,
      TaskDriver driver,
      WaitTimes waits,
      AttemptPlacer placer) {
    this.windows = placer.windows;
    this.resultSizes = placer.resultSizes;
    this.dependencies = dependencies;
    this.driver = driver;
    this.waits = waits;
    this.costs = new CostRecorder(dependencies.costs(), System.nanoTime());
  }

  /** Returns the time for which a task delays the tasks behind it, or 0 if none was measured. */
  long learnedNanos(String computation, long inputBytes, ComputationCost cost) {
    long runNanos = costs.learnedNanos(computation, inputBytes, cost);
    return runNanos == 0
        ? 0
        : Math.max(runNanos + waits.meanNanos(computation), resultSizes.transferNanos(computation));
  }

  /**
   * Handles the result of an attempt.
   *
   * @param result the encoded result; empty unless the body returned
   */
  void attemptEnded(
      PendingTask entry, AttemptKey key, AttemptResult outcome, Timing timing, Payload result) {
    if (entry.batch != null && outcome instanceof AttemptResult.Returned) {
      driver.countDropped(1);
      return;
    }
    synchronized (entry) {
      recordReply(entry, key, timing);
      entry.releaseCharge(key.number(), dependencies.outstanding());
      TaskAction action =
          entry.machine.attemptEnded(
              key.number(), key.incarnation(), outcome, timing.queuedNanos(), timing.ranNanos());
      if (action instanceof TaskAction.End && outcome instanceof AttemptResult.Returned) {
        recordUnread(entry, 1, result);
        recordRun(entry, key, timing, 1);
      }
      driver.perform(entry, action, result);
    }
  }

  /** Handles results of elements of a batch; see {@link PendingTasks#elementsEnded}. */
  void elementsEnded(
      PendingTask entry,
      AttemptKey key,
      Results results,
      Timing timing,
      boolean last,
      Consumer<Reply.Missing> onLostResults) {
    synchronized (entry) {
      recordReply(entry, key, timing);
      TaskBatch batch = entry.batch;
      if (batch == null || !entry.machine.accepts(key.number(), key.incarnation())) {
        driver.countDropped(results.count());
        return;
      }
      TaskBatch.Receipts receipts = entry.elementReceipts(System.nanoTime());
      NodeId node = dependencies.views().nameOf(key.incarnation());
      if (entry.machine.startedOrLost() == 1) {
        // The results of repeated attempts may be duplicates, which the caller will never read.
        recordUnread(entry, results.count(), results.values());
      }
      driver.countDropped(batch.deliver(key.number(), results, timing, node, receipts));
      if (batch.pending().count() == 0) {
        finishBatch(entry, key, results, timing, last);
      } else if (last) {
        // An earlier reply was lost in transit, together with the results in it.
        onLostResults.accept(new Reply.Missing(key));
      }
    }
  }

  /** Checks the deadline, and records the round trip. */
  private void recordReply(PendingTask entry, AttemptKey key, Timing timing) {
    long now = System.nanoTime();
    driver.cancelIfOverdue(entry, now);
    PendingTask.Charge sent = entry.onlyCharge();
    if (sent != null && sent.attempt() == key.number() && timing.ranNanos() > 0) {
      windows.observeRoundTrip(
          sent.incarnation(), now - sent.sentNanos() - timing.queuedNanos() - timing.ranNanos());
    }
  }

  /** Counts the memory that outcomes and their inputs take until the caller has read them. */
  private void recordUnread(PendingTask entry, int count, Payload results) {
    if (count > 0) {
      resultSizes.observe(entry.task.name(), results.size() / count);
    }
    if (entry.group != null && count > 0) {
      entry.group.recordResult(
          results.size() + (long) entry.task.input().size() * count / entry.task.outcomes());
    }
  }

  /** Handles work that a worker has returned. Returns the new batches that must be submitted. */
  List<PendingTask> attemptRecalled(PendingTask entry, AttemptKey key, int kept) {
    synchronized (entry) {
      if (!entry.machine.accepts(key.number(), key.incarnation())) {
        return List.of();
      }
      if (kept <= 0) {
        entry.recalled = true;
        if (entry.group != null && entry.machine.startedOrLost() == 1) {
          entry.deadline.restart(System.nanoTime());
        }
        entry.releaseCharge(key.number(), dependencies.outstanding());
        driver.applyEvent(
            entry, machine -> machine.attemptRecalled(key.number(), key.incarnation()));
        return List.of();
      }
      if (!entry.maySplit()) {
        // The elements will be missing from the last reply, which counts as a lost attempt.
        return List.of();
      }
      List<PendingTask> parts =
          BatchSplitter.split(entry, key.number(), kept, dependencies.stateMachines());
      if (requireNonNull(entry.batch).pending().count() == 0) {
        // The results of the kept elements have overtaken this reply in the actor's mailbox.
        driver.applyEvent(
            entry,
            machine ->
                machine.attemptEnded(
                    key.number(), key.incarnation(), new AttemptResult.Returned(), 0, 0));
      }
      return parts;
    }
  }

  private void finishBatch(
      PendingTask entry, AttemptKey key, Results results, Timing timing, boolean last) {
    recordRun(entry, key, timing, Math.max(1, results.first() + results.count()));
    if (!last) {
      // Other attempts have already completed all remaining elements of this one.
      driver.revoke(entry, key.number(), key.incarnation());
    }
    TaskAction action =
        entry.machine.attemptEnded(
            key.number(),
            key.incarnation(),
            new AttemptResult.Returned(),
            timing.queuedNanos(),
            timing.ranNanos());
    driver.perform(entry, action, Payload.EMPTY);
  }

  private void recordRun(PendingTask entry, AttemptKey key, Timing timing, int elements) {
    costs.recordRun(entry.task, key.incarnation(), timing.costNanos() / elements);
    waits.observe(entry.task.name(), timing.waitedNanos() / elements);
  }
}
