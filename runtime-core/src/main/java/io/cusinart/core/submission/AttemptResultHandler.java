package io.cusinart.core.submission;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.FailureKind;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.TaskAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Handles the results that executors send: ends tasks and batches, and records their run times for
 * later predictions. Thread-safe; everything happens on the calling thread, under the lock of the
 * task concerned.
 */
final class AttemptResultHandler {

  private final SubmitterEnvironment environment;
  private final PendingTasks.Dependencies dependencies;
  private final Map<TaskId, PendingTask> entries;
  private final TaskDriver driver;
  private final FailureMonitor failures;
  private final WaitTimes waits;
  private final ResultSizes resultSizes;
  private final CostRecorder costs;
  private final CrashTracker crashes;
  final RefusedTasks refused;
  final IndependentRetries retries;
  private final AtomicLong reusedBySingleTasks = new AtomicLong();

  AttemptResultHandler(
      PendingTasks.Dependencies dependencies,
      Map<TaskId, PendingTask> entries,
      TaskDriver driver,
      FailureMonitor failures,
      WaitTimes waits,
      AttemptPlacer placer) {
    this.environment = placer.environment;
    this.resultSizes = placer.resultSizes;
    this.crashes = placer.crashes;
    this.dependencies = dependencies;
    this.entries = entries;
    this.driver = driver;
    this.failures = failures;
    this.waits = waits;
    this.retries = new IndependentRetries(dependencies.stateMachines(), driver, environment);
    this.refused = new RefusedTasks(driver);
    this.costs = new CostRecorder(dependencies.costs(), environment.nanoTime());
  }

  /**
   * Returns the time for which a task delays the tasks behind it, or 0 if it must be sent alone.
   */
  long learnedNanos(String computation, long inputBytes, ComputationCost cost) {
    long runNanos = costs.learnedNanos(computation, inputBytes, cost);
    ComputationHealth health = failures.streaks().of(computation);
    return runNanos == 0 || (health != null && health.claimSingleTask(environment.nanoTime()))
        ? 0
        : Math.max(runNanos + waits.meanNanos(computation), resultSizes.transferNanos(computation));
  }

  /**
   * Handles the result of an attempt.
   *
   * @param result the encoded result; empty unless the body returned
   */
  void attemptEnded(AttemptKey key, AttemptResult outcome, Timing timing, Payload result) {
    PendingTask entry = entries.get(key.task());
    if (entry == null || (entry.batch != null && outcome instanceof AttemptResult.Returned)) {
      driver.countDropped(1);
      return;
    }
    synchronized (entry) {
      recordReply(entry, key, timing, result);
      failures.attemptEnded(entry, key, outcome);
      entry.charges.releaseAttempt(key.number(), dependencies.outstanding());
      TaskAction action =
          entry.machine.attemptEnded(
              key.number(),
              key.incarnation(),
              withinDeadline(entry, checkCrash(entry, key, outcome)),
              timing.queuedNanos(),
              timing.ranNanos());
      if (action instanceof TaskAction.End
          && outcome instanceof AttemptResult.Returned(boolean reused)) {
        recordReused(entry, reused ? 1 : 0);
        recordUnread(entry, 1, result);
        recordRun(entry, key, timing, 1);
      }
      if (outcome instanceof AttemptResult.Refused) {
        performAfterRefusal(entry, action);
      } else {
        recordRoom(entry, key.incarnation());
        driver.perform(entry, action, result);
      }
    }
  }

  /** Lets a waiting task take the place of an attempt that has ended on a worker. */
  private void recordRoom(PendingTask entry, long incarnation) {
    refused.attemptEnded(entry, incarnation);
    CopyCredits credits = entry.copyCredits();
    if (credits != null) {
      credits.ended(entry, incarnation);
    }
  }

  private void performAfterRefusal(PendingTask entry, TaskAction action) {
    // The task forgets who has refused it when it begins to wait.
    Set<Long> tried = entry.machine.triedNodes();
    boolean mayWait = entry.machine.mayWaitForRoom();
    driver.perform(entry, action, Payload.EMPTY);
    if (mayWait && entry.machine.isParked() && !entry.machine.hasEnded()) {
      refused.add(entry, tried);
    }
  }

  /** The elements of a batch are checked as their results arrive. */
  private AttemptResult checkCrash(PendingTask entry, AttemptKey key, AttemptResult outcome) {
    return entry.batch == null
            && outcome
                instanceof
                AttemptResult.Failed(ComputationFailed cause, long delay, boolean missing)
        ? new AttemptResult.Failed(
            cause,
            crashes.inputFailed(entry, key.incarnation(), cause.remoteType(), delay),
            missing)
        : outcome;
  }

  private Reply.Flaw checkCrash(PendingTask entry, AttemptKey key, Reply.Flaw flaw) {
    long delay = crashes.inputFailed(entry, key.incarnation(), flaw.type(), flaw.retryAfterNanos());
    return delay == flaw.retryAfterNanos()
        ? flaw
        : new Reply.Flaw(flaw.type(), flaw.message(), flaw.stack(), delay, 0);
  }

  /** Makes a transient failure final if the task's deadline would pass during the delay. */
  private AttemptResult withinDeadline(PendingTask entry, AttemptResult outcome) {
    return outcome instanceof AttemptResult.Failed(RuntimeFailure cause, long retryAfterNanos, _)
            && !hasTimeFor(entry, retryAfterNanos)
        ? new AttemptResult.Failed(cause)
        : outcome;
  }

  private boolean hasTimeFor(PendingTask entry, long delayNanos) {
    return delayNanos < entry.deadline.leftNanos(environment.nanoTime());
  }

  private void recordReused(PendingTask entry, int count) {
    if (count > 0) {
      (entry.group == null ? reusedBySingleTasks : entry.group.reused).addAndGet(count);
    }
  }

  /** Returns how many tasks outside jobs got a result from the result store since the last call. */
  long takeReusedCount() {
    return reusedBySingleTasks.getAndSet(0);
  }

  /**
   * Handles results of elements of a batch; see {@link PendingTasks#elementsEnded}. Returns the
   * elements that must be submitted for a retry.
   */
  List<PendingTask> elementsEnded(
      AttemptKey key,
      Results results,
      Timing timing,
      boolean last,
      Consumer<Reply.Missing> onLostResults) {
    PendingTask entry = entries.get(key.task());
    if (entry == null) {
      driver.countDropped(results.count());
      return List.of();
    }
    synchronized (entry) {
      recordReply(entry, key, timing, results.values());
      TaskBatch batch = entry.batch;
      if (batch == null || !entry.machine.accepts(key.number(), key.incarnation())) {
        driver.countDropped(results.count());
        return List.of();
      }
      failures.elementsEnded(entry, key, results);
      TaskBatch.Receipts receipts = entry.elementReceipts(environment.nanoTime());
      NodeId node = dependencies.views().nameOf(key.incarnation());
      if (entry.machine.startedOrLost() == 1) {
        // The results of repeated attempts may be duplicates, which the caller will never read.
        recordUnread(entry, results.count(), results.values());
      }
      int[] elements = batch.pending().openIndexes(key.number(), results.first(), results.count());
      var reply = new TaskBatch.ElementResults(results, elements, node);
      var separated = new ArrayList<PendingTask>();
      int deferred = deferFailures(entry, key, reply, timing, separated);
      recordReused(entry, reply.countReused());
      int accepted = batch.deliver(key.number(), reply, timing, receipts);
      driver.countDropped(results.count() - accepted - deferred);
      if (batch.pending().count() == 0) {
        finishBatch(entry, key, results, timing, last);
      } else if (last && !endWithDeferredFailures(entry, key, timing)) {
        // An earlier reply was lost in transit, together with the results in it.
        onLostResults.accept(new Reply.Missing(key));
      }
      return List.copyOf(separated);
    }
  }

  /**
   * Removes the elements that will be retried from a reply, and returns their number.
   *
   * @param separated receives those that leave their batch
   */
  private int deferFailures(
      PendingTask entry,
      AttemptKey key,
      TaskBatch.ElementResults reply,
      Timing timing,
      List<PendingTask> separated) {
    Results results = reply.results();
    int[] positions = reply.flawPositions();
    boolean separately = IndependentRetries.applyTo(entry);
    int count = 0;
    for (int i = 0; i < positions.length; i++) {
      Reply.Flaw flaw = checkCrash(entry, key, results.flaws().get(i));
      int element = reply.elementAt(positions[i]);
      if (element == PendingElements.LATE || !isRetried(entry, flaw)) {
        continue;
      }
      // The first element has the id of the batch, so it stays, and the worker returns the others.
      if (separately && element > 0) {
        var failure =
            new AttemptResult.Failed(
                flaw.undecodedFailure(reply.node()), flaw.retryAfterNanos(), flaw.missingService());
        separated.add(retries.retry(entry, element, key, failure, reply.shareOf(timing)));
      } else {
        requireNonNull(entry.batch).deferred().add(element, key.number(), reply.node(), flaw);
      }
      reply.elements()[positions[i] - results.first()] = PendingElements.LATE;
      count++;
    }
    if (!separated.isEmpty()) {
      entry.addParts(separated);
    }
    return count;
  }

  private boolean isRetried(PendingTask entry, Reply.Flaw flaw) {
    boolean requested = entry.task.options().retryFailures() && !flaw.type().isEmpty();
    return (requested || FailureKind.ofDelay(flaw.retryAfterNanos()).isRetriedByDefault())
        && (entry.machine.mayStart() || (requested && entry.machine.outstanding().size() > 1))
        && !entry.machine.isCancelled()
        && hasTimeFor(entry, flaw.retryAfterNanos());
  }

  /** Fails an attempt of which only deferred failures remain. Returns false for any other. */
  private boolean endWithDeferredFailures(PendingTask entry, AttemptKey key, Timing timing) {
    TaskBatch batch = requireNonNull(entry.batch);
    Optional<AttemptResult> failed =
        batch.deferred().resultOf(key.number(), batch.pending().pendingIndexes());
    failed.ifPresent(result -> attemptEnded(key, result, timing, Payload.EMPTY));
    return failed.isPresent();
  }

  /** Checks the deadline, and records the round trip. */
  private void recordReply(PendingTask entry, AttemptKey key, Timing timing, Payload results) {
    long now = environment.nanoTime();
    driver.cancelIfOverdue(entry, now);
    Charge sent = entry.charges.only();
    if (sent != null && sent.attempt() == key.number() && timing.ranNanos() > 0) {
      long transitNanos = now - sent.sentNanos() - timing.queuedNanos() - timing.ranNanos();
      sent.reservation().observeTransit(transitNanos, (long) entry.requestBytes() + results.size());
    }
  }

  /** Counts the memory that outcomes and their inputs take until the caller has read them. */
  private void recordUnread(PendingTask entry, int count, Payload results) {
    if (count > 0) {
      resultSizes.observe(entry.task.name(), results.size() / count);
    }
    if (entry.group != null && count > 0) {
      entry.group.recordReceived(count, results.size());
      entry.group.recordResult(
          results.size() + (long) entry.task.input().size() * count / entry.task.outcomes());
    }
  }

  /** Handles the reply of a node that does not have the attempt and has not sent its result. */
  void attemptMissing(AttemptKey key) {
    PendingTask entry = entries.get(key.task());
    if (entry != null) {
      synchronized (entry) {
        entry.charges.releaseAttempt(key.number(), dependencies.outstanding());
        driver.applyEvent(
            entry, machine -> machine.attemptMissing(key.number(), key.incarnation()));
      }
    }
  }

  long remainingNanos(AttemptKey key) {
    PendingTask entry = entries.get(key.task());
    return entry == null || entry.timers.isSuperseded(key.number())
        ? 0
        : Math.max(0, entry.deadline.leftNanos(environment.nanoTime()));
  }

  void progressReported(AttemptKey key, double fraction, String note, NodeId node) {
    PendingTask entry = entries.get(key.task());
    if (entry != null) {
      crashes.noteReported(entry, key.incarnation(), note);
      entry.recordProgress(key, fraction, note, node);
    }
  }

  /** Handles work that a worker has returned. Returns the new batches that must be submitted. */
  List<PendingTask> attemptRecalled(Reply.Recalled reply) {
    AttemptKey key = reply.key();
    int kept = reply.kept();
    PendingTask entry = entries.get(key.task());
    if (entry == null) {
      return List.of();
    }
    synchronized (entry) {
      if (!entry.machine.accepts(key.number(), key.incarnation())) {
        return List.of();
      }
      if (entry.inputs != null && !reply.missing().isEmpty()) {
        entry.inputs.returned(peerOf(key), reply.missing());
      }
      if (kept <= 0) {
        entry.recalled = true;
        if (reply.lacksCopy() && entry.group != null) {
          awaitCopy(entry, entry.group, key);
        }
        if (entry.group != null && entry.machine.startedOrLost() == 1) {
          entry.deadline.restart(environment.nanoTime());
        }
        entry.charges.releaseAttempt(key.number(), dependencies.outstanding());
        driver.applyEvent(
            entry, machine -> machine.attemptRecalled(key.number(), key.incarnation()));
        return List.of();
      }
      if (!entry.maySplit()) {
        // The elements will be missing from the last reply, which counts as a lost attempt.
        return List.of();
      }
      List<PendingTask> parts =
          BatchSplitter.split(
              entry, key.number(), kept, dependencies.stateMachines(), environment.nanoTime());
      if (requireNonNull(entry.batch).pending().count() == 0) {
        // The results of the kept elements have overtaken this reply in the actor's mailbox.
        driver.applyEvent(
            entry,
            machine ->
                machine.attemptEnded(
                    key.number(), key.incarnation(), new AttemptResult.Returned(), 0, 0));
      } else {
        var _ = endWithDeferredFailures(entry, key, new Timing(0, 0));
      }
      return parts;
    }
  }

  /** A retry keeps the time that it had left, however often it is returned. */
  private void awaitCopy(PendingTask entry, TaskGroup group, AttemptKey key) {
    long now = environment.nanoTime();
    group.requireCopyCredits().returned(entry, key.incarnation(), now);
    Charge sent = entry.charges.only();
    if (sent != null && sent.attempt() == key.number()) {
      entry.deadline.extend(now - sent.sentNanos());
    }
  }

  private PeerId peerOf(AttemptKey key) {
    return new PeerId(dependencies.views().nameOf(key.incarnation()), key.incarnation());
  }

  private void finishBatch(
      PendingTask entry, AttemptKey key, Results results, Timing timing, boolean last) {
    recordRun(entry, key, timing, Math.max(1, results.first() + results.count()));
    recordRoom(entry, key.incarnation());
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
    costs.recordRun(
        entry.task, key.incarnation(), timing.costNanos() / elements, environment.nanoTime());
    waits.observe(entry.task.name(), timing.waitedNanos() / elements);
    if (entry.inputs != null) {
      entry.inputs.gate.completed(peerOf(key));
    }
  }
}
