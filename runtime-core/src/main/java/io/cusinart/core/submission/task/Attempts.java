package io.cusinart.core.submission.task;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.Receipt.End;
import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one task in order, numbered from 1, and what their ends prove: whether the task
 * has started, who has refused it, how it last failed, and whether it kills nodes. {@link
 * TaskStateMachine} decides what happens next. Not thread-safe.
 */
final class Attempts {

  /** Ends a task whose reports of its start are always lost with its worker. */
  private static final int MAX_UNCOUNTED = 8;

  private final List<Attempt> all = new ArrayList<>(1);
  private final PoisonTaskGuard poisonGuard = new PoisonTaskGuard();
  private NodeRefusals refusals = NodeRefusals.NONE;

  /** The incarnations on which an attempt has failed for a reason of their own. */
  private Set<Long> unsuitable = Set.of();

  private int uncounted;

  /** The incarnations that began to leave in an orderly way before an attempt had a result. */
  private Set<Long> drained = Set.of();

  /** The incarnations among them that leave because code has called {@code System.exit}. */
  private Set<Long> exited = Set.of();

  /** The numbers of the retries that have started in a child JVM. */
  private Set<Integer> inChildren = Set.of();

  private int sent;
  private int failures;
  private boolean startedSomewhere;

  /** The numbers of the lost attempts whose nodes were alive. */
  private Set<Integer> missing = Set.of();

  /** The failure of the attempt that ended last; null if that attempt did not fail. */
  private @Nullable RuntimeFailure lastFailure;

  boolean isEmpty() {
    return all.isEmpty();
  }

  int nextNumber() {
    return sent + 1;
  }

  void add(Attempt attempt) {
    all.add(attempt);
    sent++;
  }

  private Optional<Attempt> find(int number, long incarnation) {
    for (Attempt attempt : all) {
      if (attempt.number() == number && attempt.incarnation() == incarnation) {
        return Optional.of(attempt);
      }
    }
    return Optional.empty();
  }

  /** Returns the named attempt, if a reply to it would count. */
  Optional<Attempt> findOutstanding(int number, long incarnation) {
    return find(number, incarnation).filter(Attempt::outstanding);
  }

  /**
   * Records the result that a node has reported.
   *
   * @param cancelled whether the submitter has requested the task's cancellation
   */
  void recordResult(
      Attempt attempt, AttemptResult result, long queuedNanos, long ranNanos, boolean cancelled) {
    switch (result) {
      case AttemptResult.Returned _ -> replace(attempt.ended(End.COMPLETED, queuedNanos, ranNanos));
      case AttemptResult.Failed _ -> {
        replace(attempt.ended(End.FAILED, queuedNanos, ranNanos));
        startedSomewhere = true;
      }
      case AttemptResult.Refused refused -> {
        replace(attempt.ended(End.REFUSED, 0, 0));
        refusals = refusals.with(attempt.incarnation(), refused);
      }
      case AttemptResult.GivenUp(boolean started) -> {
        startedSomewhere |= started;
        lastFailure = started ? null : lastFailure;
        // Without a cancellation, the node is draining. An attempt that had not started there does
        // not count.
        replace(attempt.ended(!cancelled && !started ? End.REFUSED : End.CANCELLED, 0, 0));
      }
    }
  }

  /** Keeps a failure that may be retried, and returns the number of such failures. */
  int keepFailure(RuntimeFailure cause) {
    lastFailure = cause;
    return ++failures;
  }

  /** Records that a node lacks a service of the task. Its attempt does not count to the limit. */
  void recordMissingService(long incarnation) {
    uncounted += unsuitable.contains(incarnation) ? 0 : 1;
    recordUnsuitable(incarnation);
  }

  /** Records that a node must get no further attempt. */
  void recordUnsuitable(long incarnation) {
    var more = new HashSet<>(unsuitable);
    more.add(incarnation);
    unsuitable = more;
  }

  /** Returns whether any node has proved unsuitable for the task. */
  boolean seeksSuitableNode() {
    return !unsuitable.isEmpty();
  }

  /**
   * Returns the incarnations that the next attempt avoids. Once a node is unsuitable, a node whose
   * attempt has ended for another reason is not avoided, since it may be the only suitable one.
   */
  Set<Long> toAvoid() {
    // A node that has refused the task keeps its attempt for as long as the refusal counts.
    return all.stream()
        .filter(a ->
            !seeksSuitableNode()
                || unsuitable.contains(a.incarnation())
                || a.outstanding()
                || a.end() == End.REFUSED)
        .map(Attempt::incarnation)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Marks an attempt as lost; returns whether it was outstanding. */
  boolean lose(int number, long incarnation) {
    Optional<Attempt> named = findOutstanding(number, incarnation);
    if (named.isEmpty()) {
      return false;
    }
    replace(named.get().ended(End.LOST, 0, 0));
    missing = new HashSet<>(missing);
    missing.add(number);
    startedSomewhere = true;
    lastFailure = null;
    return true;
  }

  void recordBodyStarted(int number, long incarnation) {
    if (find(number, incarnation).isPresent()) {
      poisonGuard.bodyStarted(number);
    }
  }

  void recordStartInChild(int number) {
    inChildren = new HashSet<>(inChildren);
    inChildren.add(number);
  }

  /** The attempt that shows that the task cannot run in a child JVM does not count. */
  void recordNeedOfWorker() {
    uncounted += poisonGuard.needsWorker() ? 0 : 1;
    poisonGuard.recordNeedOfWorker();
  }

  /** A retry does not count if it was only queued on a trusted worker whose process has ended. */
  void recordDeath(long incarnation) {
    for (Attempt attempt : open()) {
      if (attempt.incarnation() == incarnation
          && startedOrLost() > 1
          && uncounted < MAX_UNCOUNTED
          && !drained.contains(incarnation)
          && !poisonGuard.mayHaveKilled(attempt)
          && !inChildren.contains(attempt.number())) {
        uncounted++;
      }
    }
  }

  /** Marks the open attempts on a node as suspected; returns whether there were any. */
  boolean suspectAll(long incarnation) {
    return !poisonGuard.isHeapSuspectOn(incarnation)
        && endAll(incarnation, End.SUSPECTED, a -> a.end() == End.OPEN);
  }

  /** Regards the suspected attempts on a node as open again; returns whether there were any. */
  boolean trustAll(long incarnation) {
    poisonGuard.nodeReturned(incarnation);
    return endAll(incarnation, End.OPEN, a -> a.end() == End.SUSPECTED);
  }

  void recordDraining(long incarnation) {
    for (Attempt attempt : all) {
      // A node may give up an attempt before the submitter learns that it drains.
      if (attempt.incarnation() == incarnation
          && (attempt.outstanding() || attempt.end() == End.CANCELLED)) {
        poisonGuard.nodeLeaving(incarnation);
        drained = new HashSet<>(drained);
        drained.add(incarnation);
      }
    }
  }

  void recordExit(long incarnation) {
    exited = new HashSet<>(exited);
    exited.add(incarnation);
  }

  /** Marks the outstanding attempts on a node as lost; returns whether there were any. */
  boolean loseAll(long incarnation) {
    List<Attempt> lost =
        outstanding().stream().filter(a -> a.incarnation() == incarnation).toList();
    if (lost.isEmpty()) {
      return false;
    }
    endAll(incarnation, End.LOST, Attempt::outstanding);
    startedSomewhere = true;
    lastFailure = null;
    poisonGuard.nodeGone(lost);
    return true;
  }

  /** Takes over the history of a batch, in which outstanding attempts stay so. */
  void copy(Attempts batch) {
    poisonGuard.copy(batch.poisonGuard);
    all.addAll(batch.all);
    sent = batch.sent;
    drained = batch.drained;
    exited = batch.exited;
    inChildren = batch.inChildren;
    uncounted = batch.uncounted;
    unsuitable = batch.unsuitable;
    startedSomewhere = true;
    missing = batch.missing;
  }

  /**
   * Returns how many attempts count to a limit above one. One stop of each worker is free, which
   * covers a rolling restart, and still ends a task that provokes the stops.
   */
  private int countUsed() {
    long stopped =
        drained.isEmpty()
            ? 0
            : all.stream()
                .filter(a -> wasStopped(a) && !exited.contains(a.incarnation()))
                .map(Attempt::node)
                .distinct()
                .count();
    return startedOrLost() - uncounted - (int) stopped;
  }

  /** Returns whether an attempt has ended because its node was stopped in an orderly way. */
  private boolean wasStopped(Attempt attempt) {
    return (attempt.end() == End.CANCELLED || attempt.end() == End.LOST)
        && drained.contains(attempt.incarnation());
  }

  /** Replaces the attempt with the same number. */
  private void replace(Attempt attempt) {
    all.replaceAll(each -> each.number() == attempt.number() ? attempt : each);
  }

  /**
   * Removes the rejected attempts, which would accumulate if a task is rejected again and again.
   */
  void forgetRefused() {
    all.removeIf(attempt -> attempt.end() == End.REFUSED);
    refusals = NodeRefusals.NONE;
  }

  /** Returns the refusals since the last {@link #forgetRefused}. */
  NodeRefusals refusals() {
    return refusals;
  }

  /** Removes an attempt that was recalled. Its number is not used again. */
  void forget(int number) {
    all.removeIf(attempt -> attempt.number() == number);
    poisonGuard.forget(number);
  }

  /** Ends the matching attempts on a node; returns whether there were any. */
  private boolean endAll(long incarnation, End how, Predicate<Attempt> which) {
    List<Attempt> hit =
        all.stream().filter(a -> a.incarnation() == incarnation).filter(which).toList();
    hit.forEach(a -> replace(a.ended(how, a.queuedNanos(), a.ranNanos())));
    return !hit.isEmpty();
  }

  /** Returns the attempts that may still be running. */
  List<Attempt> outstanding() {
    // Avoids streams and copies, because this is called for every task, and nearly all tasks have a
    // single attempt that has ended.
    List<Attempt> open = List.of();
    for (Attempt attempt : all) {
      if (attempt.outstanding()) {
        open = open.isEmpty() ? new ArrayList<>(2) : open;
        open.add(attempt);
      }
    }
    return open;
  }

  private boolean anyEnded(End how) {
    return all.stream().anyMatch(a -> a.end() == how);
  }

  /** Returns the outstanding attempts on nodes that are not suspected. */
  List<Attempt> open() {
    return all.stream().filter(a -> a.end() == End.OPEN).toList();
  }

  int startedOrLost() {
    int count = 0;
    for (Attempt attempt : all) {
      count += attempt.end() == End.REFUSED ? 0 : 1;
    }
    return count;
  }

  /** Returns the incarnations to which an attempt was sent. */
  Set<Long> incarnations() {
    return all.stream().map(Attempt::incarnation).collect(Collectors.toCollection(HashSet::new));
  }

  PoisonTaskGuard poisonGuard() {
    return poisonGuard;
  }

  /** Returns whether one more attempt stays within these limits. */
  boolean allowAnother(int maxAttempts, int maxNodeDeaths) {
    return (maxAttempts > 1 ? countUsed() : startedOrLost() - uncounted) < maxAttempts
        && !poisonGuard.isConvicted()
        && (poisonGuard.needsChildJvm()
            || poisonGuard.countPossibleDeaths(outstanding()) < maxNodeDeaths);
  }

  /** Returns the outcome of a task that may not be started again. */
  TaskOutcome exhausted(int maxNodeDeaths) {
    if (lastFailure != null) {
      return new TaskOutcome.Failed(lastFailure);
    }
    return poisonGuard.isConvicted() || poisonGuard.nodes().size() >= maxNodeDeaths
        ? new TaskOutcome.Failed(poisonGuard.failure())
        : new TaskOutcome.Unknown(describeLastLoss());
  }

  /** Returns the outcome of a task whose submitter can no longer receive replies. */
  TaskOutcome abandoned(String why) {
    if (lastFailure != null && outstanding().isEmpty()) {
      return new TaskOutcome.Failed(lastFailure);
    }
    return startedOrLost() == 0
        ? new TaskOutcome.Rejected(Outcome.Reason.SHUTTING_DOWN, why, Duration.ofSeconds(1))
        : new TaskOutcome.Unknown(why);
  }

  /** Returns the outcome of a task that is cancelled while no attempt is outstanding. */
  TaskOutcome cancelledWhileWaiting(Outcome.Cause by) {
    // The deadline leaves no time for another attempt, so the previous failure is the outcome.
    return by == Outcome.Cause.DEADLINE && lastFailure != null
        ? new TaskOutcome.Failed(lastFailure)
        : cancelled(by);
  }

  /** Returns the outcome of a cancelled task, which is unknown unless every node has confirmed. */
  TaskOutcome cancelled(Outcome.Cause by) {
    String hint = by == Outcome.Cause.DEADLINE ? "; allow more time with Options.withTimeout" : "";
    String silent =
        outstanding().stream().map(a -> a.node().value()).collect(Collectors.joining(", "));
    if (!silent.isEmpty()) {
      return new TaskOutcome.Unknown(
          "cancelled by %s, but %s did not confirm it in time%s".formatted(by, silent, hint));
    }
    return anyEnded(End.LOST)
        ? new TaskOutcome.Unknown("cancelled by %s; %s%s".formatted(by, describeLastLoss(), hint))
        : new TaskOutcome.Cancelled(startedSomewhere, by);
  }

  private String describeLastLoss() {
    return all.stream()
        .filter(a -> a.end() == End.LOST || wasStopped(a))
        .reduce((_, last) -> last)
        .map(a -> "attempt %s was lost %s".formatted(a.number(), describePlaceOfLoss(a)))
        .orElse("no attempt was answered");
  }

  private String describePlaceOfLoss(Attempt lost) {
    if (exited.contains(lost.incarnation())) {
      return "with node %s, on which the task or other code has called System.exit"
          .formatted(lost.node());
    }
    if (wasStopped(lost)) {
      return "with node %s, which was restarted or stopped before the task had ended"
          .formatted(lost.node());
    }
    return (missing.contains(lost.number()) ? "on its way to or from node " : "with node ")
        + lost.node();
  }

  List<Receipt.Attempt> toReceipt() {
    return all.size() == 1
        ? List.of(all.getFirst().toReceipt())
        : all.stream().map(Attempt::toReceipt).toList();
  }
}
