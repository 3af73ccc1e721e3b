package io.cusinart.core.task;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.Receipt.End;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The attempts of one task in order, numbered from 1. Not thread-safe. */
final class Attempts {

  private final List<Attempt> all = new ArrayList<>(1);
  private int sent;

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

  Optional<Attempt> find(int number, long incarnation) {
    for (Attempt attempt : all) {
      if (attempt.number() == number && attempt.incarnation() == incarnation) {
        return Optional.of(attempt);
      }
    }
    return Optional.empty();
  }

  /** Replaces the attempt with the same number. */
  void replace(Attempt attempt) {
    all.replaceAll(each -> each.number() == attempt.number() ? attempt : each);
  }

  /**
   * Removes the rejected attempts, which would accumulate if a task is rejected again and again.
   */
  void forgetRefused() {
    all.removeIf(attempt -> attempt.end() == End.REFUSED);
  }

  /** Removes an attempt that was recalled. Its number is not used again. */
  void forget(int number) {
    all.removeIf(attempt -> attempt.number() == number);
  }

  /** Ends the matching attempts on a node; returns whether there were any. */
  boolean endAll(long incarnation, End how, Predicate<Attempt> which) {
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

  boolean anyEnded(End how) {
    return all.stream().anyMatch(a -> a.end() == how);
  }

  /** Returns the outstanding attempts on nodes that are not suspected. */
  List<Attempt> open() {
    return all.stream().filter(a -> a.end() == End.OPEN).toList();
  }

  int startedOrLost() {
    return (int) all.stream().filter(a -> a.end() != End.REFUSED).count();
  }

  /** Returns the incarnations to which an attempt was sent. */
  Set<Long> incarnations() {
    return all.stream().map(Attempt::incarnation).collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the outcome of a cancelled task, which is unknown unless every node has confirmed. */
  TaskOutcome cancelled(Outcome.Cause by, boolean started) {
    String hint = by == Outcome.Cause.DEADLINE ? "; allow more time with Options.withTimeout" : "";
    String silent =
        outstanding().stream().map(a -> a.node().value()).collect(Collectors.joining(", "));
    if (!silent.isEmpty()) {
      return new TaskOutcome.Unknown(
          "cancelled by %s, but %s did not confirm it in time%s".formatted(by, silent, hint));
    }
    return anyEnded(End.LOST)
        ? new TaskOutcome.Unknown("cancelled by %s; %s%s".formatted(by, describeLastLoss(), hint))
        : new TaskOutcome.Cancelled(started, by);
  }

  String describeLastLoss() {
    return all.stream()
        .filter(a -> a.end() == End.LOST)
        .reduce((_, last) -> last)
        .map(a ->
            String.format(Locale.ROOT, "attempt %d was lost with node %s", a.number(), a.node()))
        .orElse("no attempt was answered");
  }

  List<Receipt.Attempt> toReceipt() {
    return all.size() == 1
        ? List.of(all.getFirst().toReceipt())
        : all.stream().map(Attempt::toReceipt).toList();
  }
}
