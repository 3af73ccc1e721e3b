package io.cusinart.core;

import static io.cusinart.core.ResultCluster.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.operator.debug.TaskRecording;
import io.cusinart.core.shared.SharedValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A large computation of {@code mapShared} or {@code broadcast} is shared, but copied for each
 * task.
 */
@Tag("cluster")
@Tag("client")
@Timeout(120)
final class LargeComputationsTest {
  private static final int SIZE = 200_000;
  private static final AtomicReference<TaskId> FAILED = new AtomicReference<>();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static ResultCluster cluster;

  /** Increments its table, and fails for a negative input. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Increment(byte[] table) implements DistributedComputation<Integer, byte[]> {
    @Override
    public byte[] execute(Integer input, TaskContext task) {
      table[0]++;
      if (input < 0) {
        FAILED.set(task.id());
        throw new IllegalStateException("incremented to " + table[0]);
      }
      return table;
    }
  }

  @BeforeAll
  static void startCluster(@TempDir Path data) {
    cluster = new ResultCluster(data, "");
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static long retainedBytes() {
    return cluster.client.services().service(SharedValues.class).retainedBytes();
  }

  @Test
  void theTasksOfSharedResultsHaveTheirOwnCopiesOfOneValueUntilTheyAreClosed() {
    List<SharedResult<byte[]>> results =
        cluster.engine.mapShared(
            new Increment(new byte[SIZE]), Collections.nCopies(12, 0), JobOptions.DEFAULT);

    cluster.lose(results.getFirst());

    assertThat(results).map(result -> result.get()[0]).containsOnly((byte) 1);
    assertThat(retainedBytes()).isBetween((long) SIZE, 2L * SIZE);
    results.forEach(SharedResult::close);
    await().atMost(PATIENCE).until(() -> retainedBytes() == 0);
  }

  @Test
  void aFailedBroadcastIsReplayedWithTheTableAsItWasSent(@TempDir Path directory)
      throws IOException {
    var stages = cluster.engine.broadcast(new Increment(new byte[SIZE]), -1).values();

    assertThat(stages)
        .hasSize(3)
        .allSatisfy(stage ->
            assertThatThrownBy(() -> Stages.join(stage))
                .isInstanceOf(RuntimeFailure.ComputationFailed.class)
                .hasMessageContaining("incremented to 1"));
    byte[] recording = FailedTasks.fetch(cluster.workers, requireNonNull(FAILED.get()));
    Path file = Files.write(directory.resolve("task"), recording);
    assertThat(TaskRecording.read(file).computation()).hasSizeLessThan(1_000);
    assertThatThrownBy(Replay.of(file)::run).hasMessage("incremented to 1");
  }
}
