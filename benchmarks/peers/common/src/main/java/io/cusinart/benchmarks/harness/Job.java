package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Independent tasks that are submitted together. Immutable.
 *
 * @param millis the duration of each task
 * @param declared true if the scheduler may be given the durations
 * @param slowFrom when the last worker becomes slow, in milliseconds since 1970, or {@link #NEVER}
 * @param failsAt when the tasks on the last worker throw, which wait until then, or {@link #NEVER}
 * @param retried true if the system should run failed and late tasks again, as far as it can
 * @param inputBytes the size of each task's {@link #payload}
 */
public record Job(
    List<Integer> millis,
    boolean declared,
    long slowFrom,
    long failsAt,
    boolean retried,
    int inputBytes) {

  /** Replaces the number of the worker in the result of a task that has failed. */
  public static final int FAILED = -1;

  /** The time of an event that does not occur. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The factor by which a task takes longer on a slow worker. */
  static final int SLOWDOWN = 4;

  /** System property with the number of the worker in this JVM, from 1. */
  public static final String WORKER = "peers.worker";

  /** Makes a defensive copy of the list. */
  public Job {
    millis = List.copyOf(millis);
  }

  /** Creates a job of small tasks that do not fail. */
  public Job(List<Integer> millis, boolean declared, long slowFrom) {
    this(millis, declared, slowFrom, NEVER, false, 0);
  }

  /** Returns incompressible bytes to send with a task. */
  public byte[] payload(int index) {
    byte[] payload = new byte[inputBytes];
    new SplittableRandom(index).nextBytes(payload);
    return payload;
  }

  /**
   * Occupies the calling thread without using the CPU, so that two cores can stand in for eight.
   * Waits in a selector, because a pool may add a thread when one of its threads sleeps.
   *
   * @return the index of the task, the number of this worker, and the low bits of the time in
   *     milliseconds
   */
  public static int[] runTask(int index, int millis, long slowFrom, long failsAt)
      throws IOException, InterruptedException {
    int worker = Integer.parseInt(System.getProperty(WORKER, "0"));
    if (worker == JobScenario.WORKERS && failsAt != NEVER) {
      // The thread is parked, like one that waits for a pooled connection.
      TimeUnit.MILLISECONDS.sleep(failsAt - System.currentTimeMillis());
      throw new IOException("worker " + worker + " is broken");
    }
    boolean slow = worker == JobScenario.WORKERS && System.currentTimeMillis() >= slowFrom;
    if (millis > 0) {
      try (Selector selector = Selector.open()) {
        selector.select(slow ? (long) SLOWDOWN * millis : millis);
      }
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return new int[] {index, worker, (int) System.currentTimeMillis()};
  }

  /** Returns the longest time between two consecutive ends of completed tasks, in milliseconds. */
  static int longestPause(List<int[]> results) {
    List<int[]> completed = results.stream().filter(result -> result[1] != FAILED).toList();
    int[] ends =
        completed.stream()
            .mapToInt(result -> result[2] - completed.getFirst()[2])
            .sorted()
            .toArray();
    return IntStream.range(1, ends.length).map(i -> ends[i] - ends[i - 1]).max().orElse(0);
  }

  /** Returns the indexes of the tasks. */
  public IntStream indexes() {
    return IntStream.range(0, millis.size());
  }

  /**
   * Returns the number of the worker that produced each result.
   *
   * @throws MeasurementFailure unless each task has exactly one result, computed on a worker
   */
  List<Integer> workersOf(List<int[]> results) {
    List<Integer> answered = results.stream().map(result -> result[0]).sorted().toList();
    if (!answered.equals(indexes().boxed().toList())) {
      throw new MeasurementFailure(
          "%d tasks returned %d results, %d of them distinct"
              .formatted(millis.size(), results.size(), answered.stream().distinct().count()));
    }
    List<Integer> workers = results.stream().map(result -> result[1]).toList();
    if (workers.contains(0)) {
      throw new MeasurementFailure("a task ran on the submitter");
    }
    if (failsAt == NEVER && workers.contains(FAILED)) {
      throw new MeasurementFailure("a task failed although no worker is broken");
    }
    return workers;
  }
}
