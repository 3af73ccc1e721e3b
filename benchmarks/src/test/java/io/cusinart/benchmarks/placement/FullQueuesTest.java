package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.JobPlan.End;
import io.cusinart.benchmarks.placement.JobPlan.Input;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.TaskGroup;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs jobs on workers whose queues take fewer tasks than a submitter sends ahead. */
@Tag("pure")
final class FullQueuesTest {

  private static final int INPUTS = 2_000;

  /** Inputs of one byte are batched. */
  @ParameterizedTest
  @CsvSource({"1, 1, 1", "1, 1, 2", "3, 1, 2", "1, 3, 2", "3, 3, 2"})
  void refusedInputsAreSentAgainWhenTheirWorkersHaveRoom(int workers, int clients, int inputBytes) {
    var cluster = new ClusterModel(Collections.nCopies(workers, WorkerPlan.near(4)), 1);
    cluster.execution = cluster.execution.withQueueBound(2);
    var payload = new Payload(new byte[inputBytes]);
    var input = new Input(2 * MILLI, ComputationCost.UNKNOWN, payload, End.RETURNS, null);
    var job =
        new JobPlan(
            "job", TaskGroup.Kind.MAP_ALL, Options.DEFAULT, Collections.nCopies(INPUTS, input));
    for (int client = 0; client < clients; client++) {
      cluster.addProgram(client, 0, List.of(job));
    }

    assertThat(cluster.run().allInputs()).allMatch(InputRun::isCompleted);
    assertThat(cluster.refusals).isBetween(1, 3 * workers * clients * INPUTS);
    long idealNanos = input.nanos() * INPUTS * clients / (4L * workers);
    // A client that has no task on a worker does not see it become free, and waits for a second.
    assertThat(cluster.clock.nanoTime()).isLessThan(2 * idealNanos + 2 * SECOND * (clients - 1));
  }
}
