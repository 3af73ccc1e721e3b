package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.Options;
import io.cusinart.api.Priority;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.submission.TaskGroup;
import io.cusinart.core.submission.task.RetryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Draws a cluster, its faults and its jobs from a seed. */
final class DrawnScenario {

  private final RandomGenerator random;
  private final int workers;
  private final int threads;

  /** The typical run time of a task, from 0.1 ms to three minutes. */
  private final long taskNanos;

  /** The typical number of inputs of a job. */
  private final int inputs;

  /** The time in which the jobs would roughly end, and in which the faults begin. */
  private final long spanNanos;

  private DrawnScenario(long seed) {
    random = new SplittableRandom(seed);
    workers = oneIn(20) ? random.nextInt(9, 20) : random.nextInt(1, 7);
    threads = oneOf(List.of(1, 2, 2, 4, 8));
    // Long tasks are rarer and fewer, because every simulated second has twenty sweeps.
    taskNanos = logUniform(MILLI / 10, oneIn(10) ? 180 * SECOND : SECOND);
    long rounds =
        logUniform(1, Math.clamp(10 * SECOND / taskNanos, 4, taskNanos < MILLI ? 400 : 40));
    inputs = (int) Math.min(oneIn(10) ? 3_000 : 150, rounds * workers * threads);
    spanNanos = 2 * rounds * taskNanos + 20 * MILLI;
  }

  /** Returns a cluster that is ready to run. */
  static ClusterModel draw(long seed) {
    return new DrawnScenario(seed).drawCluster();
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private long logUniform(long least, long most) {
    return (long) (least * StrictMath.pow((double) most / least, random.nextDouble()));
  }

  private ClusterModel drawCluster() {
    var cluster = new ClusterModel(drawWorkers(), random.nextLong());
    if (oneIn(10)) {
      cluster.execution = cluster.execution.withQueueBound(random.nextInt(2, 30));
    }
    int programs = oneOf(List.of(1, 1, 2, 3));
    for (int i = 0; i < programs; i++) {
      JobPlan first = drawJob("first" + i);
      List<JobPlan> jobs =
          oneOf(
              List.of(
                  List.of(first), List.of(first, first), List.of(first, drawJob("second" + i))));
      cluster.addProgram(random.nextInt(2), i == 0 ? 0 : random.nextLong(spanNanos), jobs);
    }
    if (!oneIn(3)) {
      // A drawn cluster hardly ever uses up the default reserve.
      int reserve = oneOf(List.of(1, 1, 3));
      cluster.moveBudgets = () -> new RetryBudget(0, reserve);
    }
    return cluster;
  }

  private List<WorkerPlan> drawWorkers() {
    List<Kind> all = List.copyOf(EnumSet.range(Kind.SLOW, Kind.DRAINED));
    List<Kind> kinds =
        oneOf(
            List.of(
                all,
                List.of(Kind.BROKEN, Kind.HANGING),
                List.of(Kind.HANGING, oneOf(all)),
                List.of(oneOf(all))));
    int faulty = oneOf(List.of(0, 0, 1, 1, 1, 2, 2, workers));
    boolean equalLinks = random.nextBoolean();
    long commonDelay = logUniform(MILLI / 20, 20 * MILLI);
    var plans = new ArrayList<WorkerPlan>();
    for (int i = 0; i < workers; i++) {
      long delay = equalLinks ? commonDelay : logUniform(MILLI / 20, 20 * MILLI);
      List<Fault> faults = i < faulty ? drawFaults(kinds) : List.of();
      plans.add(new WorkerPlan(oneIn(5) ? 2 * threads : threads, delay, 0, 0, faults));
    }
    Collections.shuffle(plans, random);
    return plans;
  }

  private List<Fault> drawFaults(List<Kind> kinds) {
    var faults = new ArrayList<Fault>();
    long from = oneIn(3) ? 0 : random.nextLong(spanNanos);
    do {
      Kind kind = oneOf(kinds);
      // The membership would remove a worker whose network never recovers.
      boolean lasts = kind != Kind.CUT_OFF && kind != Kind.LOSSY && random.nextBoolean();
      long most = kind == Kind.LOSSY ? SECOND : spanNanos + 10 * SECOND;
      long until = lasts ? WorkerPlan.FOREVER : from + logUniform(most / 1_000, most);
      faults.add(new Fault(kind, from, until));
      from = until + ClusterModel.REMOVAL_NANOS + random.nextLong(spanNanos);
    } while (from < WorkerPlan.FOREVER && oneIn(4));
    return faults;
  }

  private JobPlan drawJob(String name) {
    TaskGroup.Kind kind =
        oneIn(5)
            ? null
            : oneOf(List.of(TaskGroup.Kind.MAP, TaskGroup.Kind.MAP_ALL, TaskGroup.Kind.STREAM));
    Options options = drawOptions();
    if (!oneIn(5)) {
      return new JobPlan(name, kind, options, drawInputs(inputs, null));
    }
    int children = random.nextInt(1, 9);
    var nested =
        new JobPlan(name + "-child", TaskGroup.Kind.MAP_ALL, options, drawInputs(children, null));
    return new JobPlan(name, kind, options, drawInputs(Math.ceilDiv(inputs, children + 1), nested));
  }

  private Options drawOptions() {
    Options options =
        Options.DEFAULT
            .withPriority(oneOf(List.of(Priority.values())))
            .withTimeout(
                Duration.ofNanos(
                    oneIn(15)
                        ? logUniform(taskNanos, 20 * taskNanos)
                        : 60 * SECOND + 60 * taskNanos));
    if (oneIn(4)) {
      // The submitter treats effectively-once delivery as at-least-once; workers do the rest.
      return options.withDelivery(oneOf(List.of(Delivery.atMostOnce(), Delivery.atLeastOnce(1))));
    }
    options = options.withDelivery(Delivery.atLeastOnce(oneOf(List.of(2, 3, 3, 5))));
    options = oneIn(3) ? options : options.withHedging();
    return random.nextBoolean() ? options.withRetryOfFailures() : options;
  }

  private List<Input> drawInputs(int count, @Nullable JobPlan nested) {
    boolean blocking = oneIn(4);
    double declaredFactor = oneOf(List.of(0.0, 0.0, 0.0, 0.1, 1.0, 10.0));
    ComputationCost cost =
        ComputationCost.cpu(Duration.ofNanos((long) (declaredFactor * taskNanos)));
    double sigma = oneOf(List.of(0.0, 0.2, 0.8));
    int tiny = oneIn(8) ? count / 2 : 0;
    double badShare = oneIn(5) ? random.nextDouble(0.4) : 0;
    End bad = oneOf(List.of(End.THROWS, End.UNAVAILABLE_ONCE));
    var drawn = new ArrayList<Input>();
    for (int i = 0; i < count; i++) {
      double factor = StrictMath.exp(sigma * Math.clamp(random.nextGaussian(), -2, 2));
      long nanos = i < tiny ? MILLI / 10 : (long) (factor * taskNanos);
      End end = random.nextDouble() < badShare ? bad : End.RETURNS;
      drawn.add(new Input(nanos, blocking ? cost.asBlocking() : cost, Input.SMALL, end, nested));
    }
    return drawn;
  }
}
