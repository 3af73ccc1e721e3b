package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.task.TaskOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Predictions for unmeasured sizes may be wrong by any factor and must do no harm. Computations
 * have any cost function and any declaration of it, inputs come in any order of size, and first
 * runs are slow.
 */
@Tag("slow")
@Tag("pure")
final class UnmeasuredSizesTest {

  private static final int SEEDS = 300;
  private static final double MOST_RUN = 2e9;
  private static final long LONG_WAIT = 100 * MILLI;

  /** A class of computations. Its cost in nanoseconds is fixed + slope × size^power. */
  private record Shape(
      String name, double fixed, double slope, int power, double declaredFactor, int form) {

    static Shape random(int number, SplittableRandom random) {
      return new Shape(
          "kind" + number,
          Math.pow(10, random.nextDouble(2, 7)),
          Math.pow(10, random.nextDouble(0, 4)),
          random.nextInt(3),
          Math.pow(10, random.nextDouble(-6, 6)),
          random.nextInt(4));
    }

    double nanos(int size) {
      return Math.min(MOST_RUN, fixed + slope * Math.pow(size, power));
    }

    /**
     * Declares nothing, the true cost times a factor, a constant, or the cost without its fixed
     * part.
     */
    ComputationCost declared(int size) {
      double nanos =
          switch (form) {
            case 0 -> 0;
            case 1 -> nanos(size) * declaredFactor;
            case 2 -> MILLI * declaredFactor;
            default -> slope * Math.pow(size, power);
          };
      return ComputationCost.cpu(Duration.ofNanos((long) nanos));
    }

    boolean hasSize() {
      return name.hashCode() % 2 != 0;
    }

    /** Half of the classes get only a number as input, whose length is the same for every size. */
    Payload input(int size) {
      return hasSize()
          ? new Payload(new byte[size])
          : new Payload(ByteBuffer.allocate(4).putInt(size).array());
    }
  }

  /** Draws calls. Tight ones find idle workers, and have twice the time that they need there. */
  private static ClusterModel draw(long seed, boolean tight) {
    var random = new SplittableRandom(seed);
    var worker =
        new WorkerPlan(
            random.nextInt(1, 3),
            MILLI / 100,
            0,
            (long) Math.pow(10, random.nextDouble(6, 8.7)),
            List.of());
    var cluster = new ClusterModel(Collections.nCopies(random.nextInt(1, 5), worker), seed);
    List<Shape> shapes =
        IntStream.range(0, random.nextInt(1, 4)).mapToObj(i -> Shape.random(i, random)).toList();
    double pause = Math.pow(10, random.nextDouble(4, 9));
    var calls = new ArrayList<JobPlan>();
    for (int i = random.nextInt(20, 150); i > 0; i--) {
      Shape shape = shapes.get(random.nextInt(shapes.size()));
      int size = (int) Math.pow(10, random.nextDouble(0, 4.5)) - 1;
      long nanos = (long) (shape.nanos(size) * Math.exp(0.1 * random.nextGaussian()));
      Duration timeout =
          tight ? Duration.ofNanos(2 * Math.max(nanos, MILLI / 10)) : Duration.ofHours(1);
      var input = new Input(nanos, shape.declared(size), shape.input(size), End.RETURNS, null);
      calls.add(
          new JobPlan(shape.name(), null, Options.DEFAULT.withTimeout(timeout), List.of(input)));
    }
    long time = 0;
    for (List<JobPlan> program :
        tight ? List.<List<JobPlan>>of(calls) : calls.stream().map(List::of).toList()) {
      cluster.addProgram(0, time, program);
      time += random.nextBoolean() ? 0 : (long) (pause * random.nextDouble());
    }
    return cluster;
  }

  @Test
  void tasksThatCanMeetTheirDeadlineAreNeverRejectedByGuesses() {
    for (long seed = 0; seed < SEEDS; seed++) {
      assertThat(
              draw(seed, true)
                  .run()
                  .allInputs()
                  .filter(call -> call.outcome instanceof TaskOutcome.Rejected))
          .as("seed %d", seed)
          .isEmpty();
    }
  }

  @Test
  void tasksOfUnmeasuredSizesCountAtMostAnUnknownRunInQueues() {
    for (long seed = 0; seed < SEEDS; seed++) {
      assertThat(draw(seed, false).run().allInputs().flatMap(call -> call.sent.stream()))
          .as("seed %d", seed)
          .allMatch(sent -> sent.measured() || sent.predictedNanos() <= 10 * MILLI);
    }
  }

  @Test
  void tasksOfUnmeasuredSizesDoNotWaitWhileAnotherNodeIsIdle() {
    double tasks = 0;
    long passed = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      ClusterModel cluster = draw(seed, false).run();
      List<InputRun> calls = cluster.allInputs().filter(InputRun::isCompleted).toList();
      int threads = cluster.plans.stream().mapToInt(WorkerPlan::threads).sum();
      tasks += calls.size();
      passed += calls.stream().filter(call -> waitedBesideIdleThread(call, calls, threads)).count();
    }
    assertThat(passed / tasks).as("share that waited beside idle nodes").isLessThan(0.001);
  }

  /** Counts only the calls whose input size determines the work. */
  private static boolean waitedBesideIdleThread(InputRun call, List<InputRun> all, int threads) {
    long from = call.job.startedNanos;
    long until = from + LONG_WAIT;
    return call.plan.payload().size() != Integer.BYTES
        && call.starts.getFirst().nanos() > until
        && all.stream()
                .filter(each -> each.starts.getFirst().nanos() < until && each.endedNanos > from)
                .count()
            < threads;
  }
}
