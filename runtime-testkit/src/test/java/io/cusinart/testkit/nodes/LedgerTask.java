package io.cusinart.testkit.nodes;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Shared;
import io.cusinart.api.TaskContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * A task whose side effects are lines in files outside the cluster: its id in {@link #STARTED}, and
 * then in {@link #FINISHED} or {@link #CANCELLED}. Immutable.
 *
 * @param folder the folder of these files
 * @param gated whether it waits until the file {@link #GATE} exists
 * @param resultBytes the size of its result
 * @param late a value that the tasks with odd ids fetch from their submitter after the wait
 */
public record LedgerTask(String folder, boolean gated, int resultBytes, Shared<String> late)
    implements DistributedComputation<Integer, byte[]> {
  public static final String STARTED = "started";
  public static final String FINISHED = "finished";
  public static final String CANCELLED = "cancelled";
  public static final String GATE = "gate";

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  @Override
  public byte[] execute(Integer id, TaskContext context) throws IOException, InterruptedException {
    record(STARTED, id);
    while (gated && !Files.exists(Path.of(folder, GATE))) {
      LockSupport.parkNanos(POLL_NANOS);
      if (Thread.interrupted()) {
        record(CANCELLED, id);
        throw new InterruptedException("task " + id + " was cancelled");
      }
    }
    if (id % 2 == 1) {
      var _ = late.get();
    }
    var result = new byte[resultBytes];
    new Random(id).nextBytes(result);
    record(FINISHED, id);
    return result;
  }

  private void record(String file, int id) throws IOException {
    Files.writeString(Path.of(folder, file), id + "\n", CREATE, APPEND);
  }

  @Override
  public ComputationCost estimateCost(Integer id) {
    return ComputationCost.LIGHT.asBlocking();
  }
}
