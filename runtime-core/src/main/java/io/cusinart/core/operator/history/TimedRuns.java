package io.cusinart.core.operator.history;

import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.protocol.context.TimedRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The slowest inputs of the latest {@linkplain TimedRun timed runs} or jobs on this worker, among
 * all their attempts and not a sample. Thread-safe.
 */
final class TimedRuns {

  /** The number of latest runs whose slowest inputs a worker keeps. */
  static final int MAX_RUNS = 16;

  /** The number of job names whose mean times are kept for each run. */
  static final int MAX_JOBS = 256;

  private record Kept(NotableInput input, String computation) {}

  private record Sum(Kept example, long inputs, long nanos) {
    Sum plus(Sum other) {
      return new Sum(example, inputs + other.inputs, nanos + other.nanos);
    }

    RunTimes.Total toTotal() {
      return new RunTimes.Total(describe(example).job(), inputs, nanos / 1_000);
    }
  }

  private static final class Run {
    private final List<Kept> slowest = new ArrayList<>();
    private final SequencedMap<String, Sum> sums = new LinkedHashMap<>();
  }

  private final int maxRuns;

  // Guarded by this object. The last run is the one that was active most recently.
  private final SequencedMap<String, Run> runs = new LinkedHashMap<>();

  TimedRuns() {
    this(MAX_RUNS);
  }

  TimedRuns(int maxRuns) {
    this.maxRuns = maxRuns;
  }

  /**
   * Records an attempt that has ended.
   *
   * @param inputs the number of inputs that it has started
   * @param nanos its duration
   */
  synchronized void record(
      String id, NotableInput slowest, String computation, int inputs, long nanos) {
    Run run = runs.computeIfAbsent(id, _ -> new Run());
    runs.putLast(id, run);
    if (runs.size() > maxRuns) {
      runs.pollFirstEntry();
    }
    var kept = new Kept(slowest, computation);
    String job = slowest.place().map(JobInput::jobName).orElse(computation);
    if (run.sums.size() < MAX_JOBS || run.sums.containsKey(job)) {
      run.sums.merge(job, new Sum(kept, inputs, nanos), Sum::plus);
    }
    keepIfSlow(run.slowest, kept);
  }

  private static void keepIfSlow(List<Kept> slowest, Kept candidate) {
    if (slowest.size() == RunTimes.MAX_INPUTS) {
      if (candidate.input().nanos() <= slowest.getLast().input().nanos()) {
        return;
      }
      slowest.removeLast();
    }
    slowest.add(candidate);
    slowest.sort(Comparator.comparingLong(each -> -each.input().nanos()));
  }

  /** Returns the times of a run; they are empty if the run is unknown. */
  synchronized RunTimes find(String id) {
    Run run = runs.getOrDefault(id, new Run());
    return new RunTimes(
        run.slowest.stream().map(TimedRuns::describe).toList(),
        run.sums.values().stream().map(Sum::toTotal).toList());
  }

  private static InputTime describe(Kept kept) {
    return kept.input().describe(kept.computation());
  }
}
