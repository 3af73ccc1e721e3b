package io.cusinart.benchmarks.code;

import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.harness.TurnClient;
import io.cusinart.core.Cusinart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A program that runs one job in each of its turns. A job has one task of a {@link Kernel} for each
 * processor. The program prints {@code kernel NAME NANOSECONDS RESULT} for each job. Stateless.
 */
public final class KernelDriver {

  /** The jobs of each kernel. The first ones count too, so the times include the warm-up. */
  static final int TURNS = 8;

  private static final int TASKS = Runtime.getRuntime().availableProcessors();

  private KernelDriver() {}

  interface JobRunner {
    List<Long> runJob(List<Kernel> tasks) throws Exception;
  }

  /** Runs the jobs on the cluster that {@code cusinart submit} has found. */
  public static final class OnWorker {
    private OnWorker() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) throws Exception {
      try (var cluster = Cusinart.connect()) {
        // The worker fetches the code before the first turn.
        var _ = cluster.engine().mapAll((Integer input, TaskContext _) -> input, List.of(0));
        takeTurns(
            tasks -> cluster.engine().mapAll((Kernel task, TaskContext _) -> task.call(), tasks));
      }
    }
  }

  /** Runs the jobs in a thread pool of this process. */
  public static void main(String[] arguments) throws Exception {
    try (ExecutorService pool = Executors.newFixedThreadPool(TASKS)) {
      runOn(pool);
    }
  }

  /** Runs the jobs on this executor. Blocks. */
  public static void runOn(ExecutorService executor) throws Exception {
    takeTurns(tasks -> {
      var results = new ArrayList<Long>();
      for (Future<Long> result : executor.invokeAll(tasks)) {
        results.add(result.get());
      }
      return results;
    });
  }

  private static void takeTurns(JobRunner runner) throws Exception {
    TurnClient turns = TurnClient.connect();
    for (Kernel kernel : Kernel.values()) {
      for (int turn = 0; turn < TURNS; turn++) {
        turns.awaitTurn();
        long start = System.nanoTime();
        List<Long> results = runner.runJob(Collections.nCopies(TASKS, kernel));
        long nanos = System.nanoTime() - start;
        IO.println("kernel " + kernel + " " + nanos + " " + results);
      }
    }
    // The end of this process must not disturb the last turn of another.
    turns.awaitNextStage();
  }
}
