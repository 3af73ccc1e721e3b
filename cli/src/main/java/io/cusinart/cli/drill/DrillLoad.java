package io.cusinart.cli.drill;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An open-loop load: submits tasks at a fixed rate, whether or not earlier ones have ended, and
 * counts their outcomes. Thread-safe.
 */
final class DrillLoad implements AutoCloseable {

  /** Number of tasks that run on each node at any time. */
  private static final int TASKS_PER_NODE = 3;

  private final ExecutionEngine engine;
  private final Path runsFile;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  private int submitted;
  private int ended;
  private int completed;
  private int moved;
  private int rejected;
  private int unknown;
  private Optional<Long> lastMovedNanos = Optional.empty();

  DrillLoad(ExecutionEngine engine, Path runsFile) {
    this.engine = engine;
    this.runsFile = runsFile;
  }

  void start(int nodes) {
    long period = DrillTask.RUN_TIME.toNanos() / TASKS_PER_NODE / nodes;
    var _ = timer.scheduleAtFixedRate(this::submitTask, 0, period, TimeUnit.NANOSECONDS);
  }

  private void submitTask() {
    var _ =
        engine
            .submit(new DrillTask(runsFile.toString()), nextNumber(), Options.DEFAULT)
            .outcome()
            .thenAccept(this::countOutcome);
  }

  private synchronized int nextNumber() {
    return submitted++;
  }

  private synchronized void countOutcome(Outcome<Integer> outcome) {
    ended++;
    switch (outcome) {
      case Outcome.Completed<Integer> _ -> countCompleted(outcome.receipt());
      case Outcome.Rejected<Integer> _ -> rejected++;
      case Outcome.Unknown<Integer> _ -> unknown++;
      case Outcome.Failed<Integer> _, Outcome.Cancelled<Integer> _ -> {}
    }
  }

  private void countCompleted(Receipt receipt) {
    completed++;
    if (receipt.attempts().stream()
        .anyMatch(each -> each.end() == Receipt.End.SUSPECTED || each.end() == Receipt.End.LOST)) {
      moved++;
      lastMovedNanos = Optional.of(System.nanoTime());
    }
  }

  synchronized int completed() {
    return completed;
  }

  synchronized boolean allEnded() {
    return ended == submitted;
  }

  synchronized Optional<Long> lastMovedNanos() {
    return lastMovedNanos;
  }

  synchronized DrillReport.Tasks countTasks() throws IOException {
    var seen = new HashSet<String>();
    long doubled =
        Files.readAllLines(runsFile).stream()
            .filter(number -> !seen.add(number))
            .distinct()
            .count();
    return new DrillReport.Tasks(
        submitted,
        completed,
        moved,
        rejected,
        submitted - completed - rejected - unknown,
        (int) doubled,
        unknown);
  }

  /** Stops submitting. */
  @Override
  public void close() {
    timer.close();
  }
}
