package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;

import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks how well a program's job was placed: its lost inputs, its duration and its spread. */
final class PlacementChecks {

  private static final double MAX_RATIO_TO_IDEAL = 1.5;

  private final ClusterModel cluster;
  private final JobRun job;
  private final Options options;
  private final List<WorkerPlan> sound;
  private final long roundTripNanos;
  private final List<String> found = new ArrayList<>();

  private PlacementChecks(ClusterModel cluster, JobRun job) {
    this.cluster = cluster;
    this.job = job;
    this.options = job.plan.options();
    this.sound = cluster.plans.stream().filter(worker -> worker.faults().isEmpty()).toList();
    this.roundTripNanos =
        2 * cluster.plans.stream().mapToLong(WorkerPlan::delayNanos).max().orElseThrow();
  }

  /** Returns the violations in a finished run. */
  static List<String> check(ClusterModel cluster) {
    return cluster.jobs.stream()
        .filter(job -> job.depth == 0)
        .flatMap(job -> new PlacementChecks(cluster, job).checkJob().stream())
        .toList();
  }

  private List<String> checkJob() {
    boolean nested = job.inputs.getFirst().plan.nested() != null;
    // A parent also suffers from the faults of the workers that run its children.
    if (!sound.isEmpty()
        && hasAmpleTimeout()
        && (!nested || sound.size() == cluster.plans.size())) {
      checkLostInputs();
      checkHarm();
      checkDuration();
    }
    checkSpread();
    return found;
  }

  private boolean hasAmpleTimeout() {
    return options.timeout().toNanos() > 30 * SECOND + 10 * longestOf(cluster.allInputs());
  }

  private static long longestOf(Stream<InputRun> inputs) {
    return inputs.mapToLong(input -> input.plan.nanos()).max().orElse(0);
  }

  private boolean isBlocking() {
    return job.inputs.getFirst().plan.cost().blocking();
  }

  private static boolean isGood(Input input) {
    return input.end() == End.RETURNS
        && (input.nested() == null
            || input.nested().inputs().stream().allMatch(PlacementChecks::isGood));
  }

  private boolean hasBadInputs() {
    return !job.plan.inputs().stream().allMatch(PlacementChecks::isGood);
  }

  private Stream<Fault> faultsMetBy(InputRun input) {
    return input.sent.stream()
        .map(InputRun.Sent::worker)
        .distinct()
        .flatMap(worker -> cluster.plans.get(worker).faults().stream());
  }

  /**
   * A good input completes if its options cover each fault that it has met, with an attempt to
   * spare.
   */
  private void checkLostInputs() {
    for (InputRun input : job.inputs) {
      boolean undisturbed = faultsMetBy(input).findAny().isEmpty();
      if (undisturbed && isGood(input.plan) && !options.hedged() && input.starts.size() > 1) {
        found.add("repeated without cause: " + input);
      }
      boolean recovers =
          undisturbed
              && input.plan.end() == End.UNAVAILABLE_ONCE
              && input.plan.nested() == null
              && OutcomeChecks.attemptsOf(options) > 1;
      if (!input.isCompleted()
          && (isGood(input.plan) || recovers)
          && isCovered(input)
          && !isEndedByCaller(input)) {
        found.add("lost input: " + input);
      }
    }
  }

  /**
   * A {@code mapAll} ends at a failure, and calls of {@code submit} may be too many for their
   * timeout.
   */
  private boolean isEndedByCaller(InputRun input) {
    if (job.plan.kind() != null) {
      return job.isCancelled() && !input.equals(job.firstFailure);
    }
    return input.outcome instanceof TaskOutcome.Rejected
        || 2 * idealNanos(input.endedNanos) > options.timeout().toNanos();
  }

  private boolean isCovered(InputRun input) {
    List<Kind> met = faultsMetBy(input).map(Fault::kind).filter(kind -> kind != Kind.SLOW).toList();
    // A task has at most two copies at a time, and is not risked on a third worker after two
    // deaths.
    return met.size() < OutcomeChecks.attemptsOf(options)
        && (options.retryFailures() || !met.contains(Kind.BROKEN))
        && Collections.frequency(met, Kind.HANGING) <= (mayBeHedged(input) ? 1 : 0)
        && Collections.frequency(met, Kind.DEAD) < TaskStateMachine.MAX_NODE_DEATHS;
  }

  /** A hedge needs a declared run time, or that of another input. */
  private boolean mayBeHedged(InputRun input) {
    long halfTime = input.endedNanos - options.timeout().toNanos() / 2;
    return options.hedged()
        && (input.plan.cost().cpuTime().isPositive()
            || job.inputs.stream()
                .anyMatch(each -> each.isCompleted() && each.endedNanos < halfTime));
  }

  /** A fault harms the tasks in the worker's window, a few until it is avoided, and the probes. */
  private void checkHarm() {
    LongPredicate waits = waitsForSoundWorkers();
    for (int i = 0; i < cluster.plans.size(); i++) {
      int index = i;
      WorkerPlan worker = cluster.plans.get(i);
      long[] times =
          job.inputs.stream()
              .flatMap(input -> input.starts.stream())
              .filter(start -> start.worker() == index)
              .mapToLong(InputRun.Start::nanos)
              .filter(nanos -> worker.has(Kind.BROKEN, nanos) || worker.has(Kind.HANGING, nanos))
              .filter(waits)
              .sorted()
              .toArray();
      if (times.length > 0 && !hasBadInputs() && 2 * sound.size() >= cluster.plans.size()) {
        long shortest = job.plan.inputs().stream().mapToLong(Input::nanos).min().orElseThrow();
        long perThread = 2 + Math.max(20 * MILLI, 11 * roundTripNanos) / shortest;
        long window = perThread * usableThreads(worker);
        long probes = 6 + (times[times.length - 1] - times[0]) / (10 * SECOND);
        long limit = worker.faults().size() * (2 * window + probes + toleratedFailures(worker));
        if (times.length > limit) {
          found.add(
              "too many failed inputs: %s of %s on worker %s, limit %s"
                  .formatted(times.length, job.plan.computation(), i, limit));
        }
      }
    }
  }

  /** A job that finds all sound workers busy waits for them only for seconds (decision 0039). */
  private LongPredicate waitsForSoundWorkers() {
    long firstSoundStart =
        job.inputs.stream()
            .flatMap(input -> input.starts.stream())
            .filter(start -> cluster.plans.get(start.worker()).faults().isEmpty())
            .mapToLong(InputRun.Start::nanos)
            .min()
            .orElse(Long.MAX_VALUE);
    return nanos -> nanos < job.startedNanos + 2 * SECOND || nanos >= firstSoundStart;
  }

  /** Failures that have ended by themselves on another worker look like a run of bad inputs. */
  private int toleratedFailures(WorkerPlan worker) {
    boolean recovered =
        cluster.plans.stream()
            .filter(other -> !other.equals(worker))
            .flatMap(other -> other.faults().stream())
            .anyMatch(
                fault -> fault.kind() == Kind.BROKEN && fault.untilNanos() < WorkerPlan.FOREVER);
    return recovered ? 32 : 0;
  }

  /** A pool grows for parked tasks and for parents, and another computation may use all of it. */
  private int usableThreads(WorkerPlan worker) {
    if (isBlocking()) {
      return cluster.execution.blockingThreads();
    }
    boolean grows =
        worker.faults().stream().anyMatch(fault -> fault.kind() == Kind.HANGING)
            || cluster.jobs.stream().anyMatch(each -> each.depth > 0);
    boolean mixed =
        cluster.jobs.stream().map(each -> each.plan.computation()).distinct().count() > 1;
    return grows && mixed ? Math.max(64, 8 * worker.threads()) : worker.threads();
  }

  /**
   * Returns the time in which the sound workers would have done all work that ran beside the job.
   */
  private double idealNanos(long untilNanos) {
    double computing = 0;
    double blocking = 0;
    for (InputRun input : cluster.allInputs().toList()) {
      if (input.endedNanos >= job.startedNanos && input.job.startedNanos <= untilNanos) {
        // A thread waits for its next task, unless that is short enough to be queued.
        double nanos =
            Math.max(1, input.starts.size())
                * (double) (input.plan.nanos() + Math.min(roundTripNanos, input.plan.nanos() / 10));
        blocking += input.plan.cost().blocking() ? nanos : 0;
        computing += input.plan.cost().blocking() ? 0 : nanos;
      }
    }
    return computing / sound.stream().mapToInt(WorkerPlan::threads).sum()
        + blocking / (sound.size() * cluster.execution.blockingThreads());
  }

  /**
   * The inputs that have met no fault end about as soon as with one shared queue of the sound
   * workers.
   */
  private void checkDuration() {
    long endNanos =
        job.inputs.stream()
            .filter(input -> input.isCompleted() && faultsMetBy(input).findAny().isEmpty())
            .mapToLong(input -> input.endedNanos)
            .max()
            .orElse(0);
    int levels = job.inputs.getFirst().plan.nested() == null ? 1 : 2;
    // The last task may start late, and windows need some round trips and sweeps to open.
    long tailNanos =
        levels
            * (2 * longestOf(cluster.allInputs())
                + 20 * roundTripNanos
                + 4 * ClusterModel.SWEEP_NANOS);
    double limit = MAX_RATIO_TO_IDEAL * idealNanos(endNanos) + (double) tailNanos;
    if (cluster.refusals == 0 && !hasBadInputs() && endNanos - job.startedNanos > limit) {
      found.add(
          "too slow: %s took %s ms, limit %s ms"
              .formatted(
                  job.plan.computation(),
                  (endNanos - job.startedNanos) / MILLI,
                  (long) limit / MILLI));
    }
  }

  /**
   * The first blocking tasks of a submitter, which start together, are spread over the sound
   * workers.
   */
  private void checkSpread() {
    boolean first =
        cluster.jobs.stream()
            .takeWhile(other -> !other.equals(job))
            .noneMatch(other ->
                other.submitter.equals(job.submitter)
                    && other.inputs.getFirst().plan.cost().blocking());
    if (!isBlocking() || !first) {
      return;
    }
    List<InputRun.Sent> sent =
        job.inputs.stream().flatMap(input -> input.sent.stream().limit(1)).toList();
    long[] counts =
        IntStream.range(0, cluster.plans.size())
            .filter(worker -> cluster.plans.get(worker).faults().isEmpty())
            .mapToLong(worker ->
                sent.stream()
                    .filter(
                        each -> each.worker() == worker && each.nanos() == sent.getFirst().nanos())
                    .count())
            .toArray();
    var spread = Arrays.stream(counts).summaryStatistics();
    // A nearer worker may get one more task for every 10 ms that it saves.
    double margin = 3 + roundTripNanos / (10.0 * MILLI);
    if (spread.getMax() > 1.2 * spread.getAverage() + margin) {
      found.add(
          "blocking tasks pile up: %s gave the sound workers %s"
              .formatted(job.plan.computation(), Arrays.toString(counts)));
    }
  }
}
