package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.api.Priority;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.submission.TaskGroup;
import io.cusinart.core.submission.task.RetryBudget;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows that the budgets limit moves and hedges, and that priorities get their shares. */
@Tag("pure")
final class SimulatedBudgetsTest {

  private static final int TASKS = 400;

  private static JobPlan job(Options options, List<Input> inputs) {
    return new JobPlan("job", TaskGroup.Kind.MAP, options, inputs);
  }

  /** Returns the moves away from a worker that has half of the tasks and is suspected for 1 s. */
  private static long countMoves(double reserve) {
    var cluster =
        new ClusterModel(
            List.of(
                WorkerPlan.near(TASKS),
                WorkerPlan.near(TASKS, new Fault(Kind.CUT_OFF, SECOND, 3 * SECOND))),
            1);
    cluster.moveBudgets = () -> new RetryBudget(0, reserve);
    cluster.addProgram(
        0,
        0,
        List.of(
            job(Options.DEFAULT, Collections.nCopies(TASKS, Input.of(4 * SECOND, End.RETURNS)))));
    assertThat(cluster.run().allInputs()).allMatch(InputRun::isCompleted);
    return cluster.submitters.getFirst().tasks.redispatchedAttempts();
  }

  @Test
  void movesStayWithinTheirBudget() {
    long budget = 3 + (long) RetryBudget.PER_SECOND;
    assertThat(countMoves(3)).isBetween(3L, budget);
    assertThat(countMoves(1e9)).as("without a budget").isGreaterThan(budget);
  }

  /** Returns the hedges of two seconds of calls, of which every fifth is late. */
  private static long countHedges(double fraction) {
    var cluster = new ClusterModel(Collections.nCopies(4, WorkerPlan.near(16)), 1);
    for (int i = 0; i < TASKS; i++) {
      var input = Input.of(i % 5 == 4 ? 500 * MILLI : MILLI, End.RETURNS);
      cluster.addProgram(
          0, 5 * MILLI * i, List.of(job(Options.DEFAULT.withHedging(), List.of(input))));
    }
    cluster.clock.after(1, () -> cluster.submitters.getFirst().tasks.hedgeBudget(fraction));
    return cluster.run().submitters.getFirst().tasks.hedges();
  }

  @Test
  void hedgesStayWithinTheirBudget() {
    // The reserve, one for every twenty tasks, and one per second.
    long budget = 10 + TASKS / 20 + 3;
    assertThat(countHedges(0.05)).isBetween(10L, budget);
    assertThat(countHedges(1)).as("without a budget").isGreaterThan(budget);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aHighPriorityGetsMostThreadsBesideALowOneOfAnyClient(int client) {
    var cluster = new ClusterModel(Collections.nCopies(2, WorkerPlan.near(8)), 1);
    List<Input> inputs = Collections.nCopies(TASKS, Input.of(100 * MILLI, End.RETURNS));
    cluster.addProgram(0, 0, List.of(job(Options.DEFAULT.withPriority(Priority.HIGH), inputs)));
    cluster.addProgram(client, 0, List.of(job(Options.DEFAULT.withPriority(Priority.LOW), inputs)));
    cluster.runUntil(() -> cluster.jobs.stream().anyMatch(job -> job.endedInputs() == TASKS));
    assertThat(cluster.jobs.getLast().endedInputs()).isBetween(TASKS / 16, TASKS / 4);
  }
}
