package io.cusinart.core.submission.task;

import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.submission.placement.FailureKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one task, as seen by its submitter. Not thread-safe: guarded by the lock of
 * the task. {@code Attempts} records what has happened, and this class decides what happens next.
 *
 * <p>Invariants, for any order of events:
 *
 * <ul>
 *   <li>There is exactly one {@link TaskAction.End}; replies after it are {@link
 *       TaskAction.Drop}ped.
 *   <li>A reply counts only if it names an attempt that was sent, by number and incarnation, and
 *       whose node is not known to be gone for good.
 *   <li>No more attempts are started than the delivery allows, whether after a loss, after a
 *       failure or as a hedge. A rejected attempt was not started. If the delivery allows more than
 *       one start, an attempt does not count if it is the first that an orderly stop of that worker
 *       has ended, or if its node lacks a service; that node gets no other.
 *   <li>With at-most-once delivery a task is never started twice; with at-least-once delivery it is
 *       moved to another node as soon as its node is suspected.
 *   <li>A failed task is retried only if its body threw, and the failure is transient or the
 *       options say so, and only after a {@link TaskAction.Pause} unless a service was missing. A
 *       task that cannot be decoded or whose result cannot be sent would fail again. The exception
 *       is a failure that the node may have caused: it is retried at once, on another node only.
 *   <li>A hedge starts on a node that has not had the task, and only while exactly one attempt is
 *       outstanding and its node is trusted.
 *   <li>A task is not started again after {@value #MAX_NODE_DEATHS} nodes have died while running
 *       it, or seem to have died, except in a child JVM.
 *   <li>The outcomes "cancelled" and "rejected" are used only if they are proved; otherwise the
 *       outcome is "unknown".
 * </ul>
 *
 * <p>Not final so that tests can override {@link #hasEnded}, {@link #maxNodeDeaths} and {@link
 * #maxAttempts} and show what each of them prevents.
 */
public class TaskStateMachine {

  /** The number of node deaths after which a task does not run in the JVM of another node. */
  public static final int MAX_NODE_DEATHS = 2;

  private final Options options;
  private final Attempts attempts = new Attempts();
  private boolean parked;
  private boolean pausing;
  private boolean hedging;
  private boolean ended;
  private boolean waitsWhenFull;
  private Outcome.@Nullable Cause cancelledBy;

  /** Creates the state machine of a task that was not sent yet. */
  public TaskStateMachine(Options options) {
    this.options = options;
  }

  /**
   * Makes the task wait instead of being rejected when all nodes are full or shut down, for
   * submitters that do not submit further tasks while they wait. Must be called before the first
   * attempt.
   */
  public final void waitWhenQueuesFull() {
    waitsWhenFull = true;
  }

  /** Starts the task by placing its first attempt, unless it has failed in a batch. */
  public final TaskAction placeFirstAttempt() {
    return pausing ? new TaskAction.Wait() : dispatch();
  }

  /** Handles the rejection of a task by its submitter, before the first attempt. */
  public final TaskAction reject(Outcome.Reason reason, String detail, Duration retryAfter) {
    return hasEnded() || !attempts.isEmpty()
        ? new TaskAction.Wait()
        : end(new TaskOutcome.Rejected(reason, detail, retryAfter));
  }

  /**
   * Handles the placement of an attempt, which may be sent only if this returns {@link
   * TaskAction.Send}.
   */
  public final TaskAction attemptPlaced(NodeId node, long incarnation) {
    if (hasEnded()) {
      return new TaskAction.Drop();
    }
    NodeRefusals refusals = attempts.refusals();
    if (hedging) {
      hedging = false;
      if (attempts.incarnations().contains(incarnation)) {
        return new TaskAction.Wait();
      }
    } else if (attempts.seeksSuitableNode() && attempts.toAvoid().contains(incarnation)) {
      return onNoSuitableNode();
    } else if (refusals.soonest() != null && refusals.nodes().contains(incarnation)) {
      return rejectOrWait(refusals.soonest());
    }
    parked = false;
    attempts.add(Attempt.sent(attempts.nextNumber(), node, incarnation));
    return new TaskAction.Send();
  }

  /** Ends a task that all nodes have tried, unless one is only busy or may still reply. */
  private TaskAction onNoSuitableNode() {
    if (attempts.outstanding().isEmpty() && !attempts.refusals().areTemporary()) {
      return end(attempts.exhausted(maxNodeDeaths()));
    }
    parked = true;
    attempts.forgetRefused();
    return new TaskAction.Wait();
  }

  /**
   * Handles the failure to find a node for an attempt.
   *
   * @param mayAppear whether a suitable node is suspected or joining, in which case the task waits
   *     for it
   */
  public final TaskAction noNodeFound(String why, boolean mayAppear) {
    if (hasEnded()) {
      return new TaskAction.Drop();
    }
    if (hedging) {
      hedging = false;
      return new TaskAction.Wait();
    }
    TaskOutcome.Rejected soonest = attempts.refusals().soonest();
    if (soonest != null && attempts.startedOrLost() == 0) {
      return rejectOrWait(soonest);
    }
    if (attempts.isEmpty() && !mayAppear) {
      return end(
          new TaskOutcome.Rejected(Outcome.Reason.NO_ELIGIBLE_NODE, why, Duration.ofSeconds(1)));
    }
    parked = true;
    return new TaskAction.Wait();
  }

  /** Ends the task, because a shared result that it depends on will never be available. */
  public final TaskAction inputFailed(RuntimeFailure cause) {
    return hasEnded() ? new TaskAction.Wait() : end(new TaskOutcome.Failed(cause));
  }

  /** Lets the task wait until {@link #retryPlacement}, for a worker's capacity or for an input. */
  public final void hold() {
    parked = true;
  }

  /** Returns whether the attempt that is being placed is a hedge, which is never held. */
  public final boolean isHedging() {
    return hedging;
  }

  /** Returns the number of attempts that may have started. */
  public final int startedOrLost() {
    return attempts.startedOrLost();
  }

  /** Returns whether the task's cancellation was requested. */
  public final boolean isCancelled() {
    return cancelledBy != null;
  }

  /** Handles a node's confirmation that a recalled attempt never started, which uses up none. */
  public final TaskAction attemptRecalled(int number, long incarnation) {
    if (!accepts(number, incarnation)) {
      return new TaskAction.Drop();
    }
    attempts.forget(number);
    return continueTask();
  }

  /** Returns the evidence that this task kills nodes. */
  public final PoisonTaskGuard blame() {
    return attempts.poisonGuard();
  }

  /** Returns whether a node has died, or seems to have died, while it ran this task. */
  public final boolean mayHaveKilledNode() {
    return !attempts.isEmpty() && blame().countPossibleDeaths(attempts.outstanding()) > 0;
  }

  /** Handles the end of a worker's process. Returns whether an attempt may have caused it. */
  public final boolean workerDied(long incarnation) {
    attempts.recordDeath(incarnation);
    return !hasEnded()
        && attempts.outstanding().stream()
            .anyMatch(each -> each.incarnation() == incarnation && blame().mayHaveKilled(each));
  }

  /** Returns whether the delivery allows more than one start. */
  public final boolean isRepeatable() {
    return maxAttempts() > 1;
  }

  /** Takes over the attempts of a batch, and leaves it to the caller to end the open ones. */
  public final void copyAttempts(TaskStateMachine batch) {
    attempts.copy(batch.attempts);
  }

  /** Places a waiting task again, after a change of the cluster or some time. */
  public final TaskAction retryPlacement() {
    return parked && !hasEnded() && cancelledBy == null ? dispatch() : new TaskAction.Wait();
  }

  /** Continues after a {@link TaskAction.Pause}. */
  public final TaskAction resumeAfterPause() {
    if (!pausing || hasEnded() || cancelledBy != null) {
      return new TaskAction.Wait();
    }
    pausing = false;
    return continueTask();
  }

  /** Returns whether the task waits for a node. */
  public final boolean isParked() {
    return parked;
  }

  /** Returns whether {@link #startHedge} would start a hedge now. */
  public final boolean mayHedge() {
    return !hasEnded()
        && options.hedged()
        && options.delivery() instanceof Delivery.AtLeastOnce
        && cancelledBy == null
        && mayStart()
        && attempts.outstanding().size() == 1
        && attempts.open().size() == 1;
  }

  /** Returns the incarnations that get no hedge, because they have had or refused the task. */
  public final Set<Long> triedNodes() {
    return attempts.incarnations();
  }

  /** Returns whether workers have refused the task, and it may wait until they have room. */
  public final boolean mayWaitForRoom() {
    return waitsWhenFull && !hedging && attempts.refusals().areTemporary();
  }

  /** Lets a later attempt go to the nodes that have refused the task, which may then have room. */
  public final void forgetRefusals() {
    attempts.forgetRefused();
  }

  /** Starts a hedge, because the only outstanding attempt is late. */
  public final TaskAction startHedge() {
    if (!mayHedge()) {
      return new TaskAction.Wait();
    }
    hedging = true;
    return dispatch();
  }

  /** Returns whether a reply of this attempt would count now. */
  public final boolean accepts(int number, long incarnation) {
    return !hasEnded() && attempts.findOutstanding(number, incarnation).isPresent();
  }

  /** Handles the result of an attempt. */
  public final TaskAction attemptEnded(
      int number, long incarnation, AttemptResult result, long queuedNanos, long ranNanos) {
    Optional<Attempt> named = attempts.findOutstanding(number, incarnation);
    if (named.isEmpty() || hasEnded()) {
      return new TaskAction.Drop();
    }
    attempts.recordResult(named.get(), result, queuedNanos, ranNanos, cancelledBy != null);
    return switch (result) {
      case AttemptResult.Returned _ -> end(new TaskOutcome.Completed());
      case AttemptResult.Failed failed -> onFailed(failed, incarnation);
      case AttemptResult.Refused _, AttemptResult.GivenUp _ -> continueTask();
    };
  }

  private TaskAction onFailed(AttemptResult.Failed failed, long incarnation) {
    if (!failed.isRetriedWith(options) || cancelledBy != null) {
      return end(new TaskOutcome.Failed(failed.cause()));
    }
    int failures = attempts.keepFailure(failed.cause());
    if (failed.missingService() && maxAttempts() > 1) {
      attempts.recordMissingService(incarnation);
      return continueTask();
    }
    if (failed.needsOtherNode(options)) {
      attempts.recordUnsuitable(incarnation);
      return continueTask();
    }
    if (!attempts.open().isEmpty() || !mayStart()) {
      return continueTask();
    }
    parked = false;
    pausing = true;
    return new TaskAction.Pause(failures, failed.cause().getMessage(), failed.retryAfterNanos());
  }

  /**
   * Handles the reply of a node that does not have the attempt and has not sent its result: the
   * request or the reply was lost.
   */
  public final TaskAction attemptMissing(int number, long incarnation) {
    return !hasEnded() && attempts.lose(number, incarnation)
        ? continueTask()
        : new TaskAction.Wait();
  }

  /** Handles the start of a body, which nodes report for every attempt but the first. */
  public final void bodyStarted(int number, long incarnation) {
    attempts.recordBodyStarted(number, incarnation);
  }

  /** Handles a report without progress. Returns false if its note is the task's own. */
  public final boolean noteReported(int number, long incarnation, String note) {
    switch (note) {
      case "" -> bodyStarted(number, incarnation);
      case FailureKind.CHILD_NOTE -> attempts.recordStartInChild(number);
      case FailureKind.EXIT_NOTE -> nodeExits(incarnation);
      case FailureKind.WORKER_NOTE -> attempts.recordNeedOfWorker();
      case FailureKind.CRASH_NOTE -> {} // Concerns the whole computation.
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Handles a node that leaves because code has called {@code System.exit}. */
  public final void nodeExits(long incarnation) {
    attempts.recordExit(incarnation);
  }

  /** Handles the suspicion of a node, which may come back. */
  public final TaskAction nodeSuspected(long incarnation) {
    boolean moved =
        !hasEnded()
            && !(options.delivery() instanceof Delivery.AtMostOnce)
            && attempts.suspectAll(incarnation);
    return moved ? continueTask() : new TaskAction.Wait();
  }

  /**
   * Returns whether {@link #nodeSuspected} would move the task to another node, if the budget
   * allows it. It would not if the task also runs elsewhere, is being cancelled or may not be
   * started again.
   */
  public final boolean movesFrom(long incarnation) {
    List<Attempt> open = attempts.open();
    return !hasEnded()
        && !(options.delivery() instanceof Delivery.AtMostOnce)
        && cancelledBy == null
        && mayStart()
        && !open.isEmpty()
        && open.stream().allMatch(a -> a.incarnation() == incarnation);
  }

  /** Handles the return of a suspected node: its attempts are regarded as running again. */
  public final TaskAction nodeTrusted(long incarnation) {
    if (!hasEnded() && attempts.trustAll(incarnation)) {
      parked = false;
    }
    return new TaskAction.Wait();
  }

  /** Handles a node that starts to leave in an orderly way, for which the task is not blamed. */
  public final TaskAction nodeDraining(long incarnation) {
    if (!hasEnded()) {
      attempts.recordDraining(incarnation);
    }
    return new TaskAction.Wait();
  }

  /** Handles a node that is gone for good. Its attempts are lost, and their replies ignored. */
  public final TaskAction nodeGone(long incarnation) {
    return !hasEnded() && attempts.loseAll(incarnation) ? continueTask() : new TaskAction.Wait();
  }

  /** Cancels the task on behalf of its caller, its deadline or the closing engine. */
  public final TaskAction cancel(Outcome.Cause by) {
    if (hasEnded() || cancelledBy != null) {
      return new TaskAction.Wait();
    }
    cancelledBy = by;
    List<Attempt> outstanding = attempts.outstanding();
    return outstanding.isEmpty()
        ? end(attempts.cancelledWhileWaiting(by))
        : new TaskAction.Revoke(outstanding);
  }

  /** Ends a cancelled task whose nodes have not confirmed in time. */
  public final TaskAction cancelGraceExpired() {
    return hasEnded() || cancelledBy == null
        ? new TaskAction.Wait()
        : end(attempts.cancelled(cancelledBy));
  }

  /**
   * Ends the task because the submitter was removed from the cluster and can no longer receive
   * replies.
   */
  public final TaskAction submitterRemoved(String why) {
    return hasEnded() ? new TaskAction.Wait() : end(attempts.abandoned(why));
  }

  /** Returns whether the task has an outcome, so that no further reply counts. */
  public boolean hasEnded() {
    return ended;
  }

  /** Returns the state as one word for operators. */
  public final String state() {
    if (cancelledBy != null) {
      return "cancelling";
    }
    return parked || pausing ? "waiting" : attempts.isEmpty() ? "placing" : "running";
  }

  /** Returns all attempts so far in order. */
  public final List<Receipt.Attempt> receipt() {
    return attempts.toReceipt();
  }

  /** Returns the attempts that may still be running. */
  public final List<Attempt> outstanding() {
    return attempts.outstanding();
  }

  private TaskAction rejectOrWait(TaskOutcome.Rejected because) {
    if (blame().needsChildJvm() && !attempts.refusals().areTemporary() && outstanding().isEmpty()) {
      return end(attempts.exhausted(maxNodeDeaths()));
    }
    if (attempts.startedOrLost() == 0 && !mayWaitForRoom()) {
      return end(because);
    }
    // An attempt may have run before it was lost, so the task cannot be called rejected.
    parked = true;
    attempts.forgetRefused();
    return new TaskAction.Wait();
  }

  /**
   * Continues after an attempt has ended without an outcome for the task, its node was suspected,
   * or a pause is over.
   */
  private TaskAction continueTask() {
    if (cancelledBy != null) {
      return attempts.outstanding().isEmpty()
          ? end(attempts.cancelled(cancelledBy))
          : new TaskAction.Wait();
    }
    if (!attempts.open().isEmpty()) {
      return new TaskAction.Wait();
    }
    if (mayStart()) {
      return parked || pausing ? new TaskAction.Wait() : dispatch();
    }
    // A suspected node may still reply.
    return attempts.outstanding().isEmpty()
        ? end(attempts.exhausted(maxNodeDeaths()))
        : new TaskAction.Wait();
  }

  private TaskAction dispatch() {
    Set<Long> avoid = attempts.isEmpty() ? Set.of() : attempts.toAvoid();
    return new TaskAction.Dispatch(attempts.nextNumber(), avoid);
  }

  private TaskAction end(TaskOutcome outcome) {
    ended = true;
    return new TaskAction.End(outcome);
  }

  /** Returns whether one more attempt may be started. */
  public final boolean mayStart() {
    return attempts.allowAnother(maxAttempts(), maxNodeDeaths());
  }

  /** Returns the maximum number of attempts. */
  protected int maxAttempts() {
    return options.delivery() instanceof Delivery.AtLeastOnce(int most) ? most : 1;
  }

  /** Returns the number of node deaths after which the task is not started again. */
  protected int maxNodeDeaths() {
    return MAX_NODE_DEATHS;
  }
}
