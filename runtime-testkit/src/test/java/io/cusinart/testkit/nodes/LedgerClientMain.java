package io.cusinart.testkit.nodes;

import io.cusinart.api.Delivery;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Shared;
import io.cusinart.api.Target;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.process.ParentWatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Runs a thin client that submits at-most-once {@link LedgerTask}s and prints their outcomes.
 * Arguments: {@code SEED FOLDER RESULT_BYTES WAITING}. It submits that number of tasks that wait
 * for the gate; with 0, it submits short tasks until the gate is open.
 */
public final class LedgerClientMain {
  /** Starts the line of an outcome, which goes on with the task's id and the outcome's class. */
  public static final String OUTCOME = "outcome ";

  /** Printed when the lease is lost. */
  public static final String LOST = "lease lost";

  /** Printed after all outcomes, when a further task has run. */
  public static final String DONE = "the client still works";

  private static final int WINDOW = 30;
  private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();

  private LedgerClientMain() {}

  /** Runs the tasks and closes the client. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    try (Cusinart client = Cusinart.connect(args[0])) {
      client.onIncarnation(
          new IncarnationListener() {
            @Override
            public void began(NodeInfo self) {}

            @Override
            public void ended(NodeInfo self) {
              System.out.println(LOST);
            }
          });
      int waiting = Integer.parseInt(args[3]);
      Shared<String> late = client.engine().share("x".repeat(100_000));
      var task = new LedgerTask(args[1], waiting > 0, Integer.parseInt(args[2]), late);
      if (waiting > 0) {
        runAll(client.engine(), task, 0, waiting);
      }
      for (int next = 0;
          waiting == 0 && !Files.exists(Path.of(args[1], LedgerTask.GATE));
          next += WINDOW) {
        runAll(client.engine(), task, next, WINDOW);
      }
      var further = new Job(0, Duration.ZERO, true, false);
      while (!(client
              .engine()
              .submit(new Work(), further, Options.DEFAULT)
              .outcome()
              .toCompletableFuture()
              .join()
          instanceof Outcome.Completed<Done>)) {
        LockSupport.parkNanos(RETRY_NANOS);
      }
      System.out.println(DONE);
    }
  }

  /** Spreads the tasks evenly over the workers w1 to w3, and waits for their outcomes. */
  private static void runAll(ExecutionEngine engine, LedgerTask task, int firstId, int count) {
    Options options =
        Options.DEFAULT.withDelivery(Delivery.atMostOnce()).withTimeout(Duration.ofMinutes(10));
    IntStream.range(firstId, firstId + count)
        .mapToObj(id ->
            engine
                .submit(task, id, options.withTarget(Target.node("w" + (1 + id % 3))))
                .outcome()
                .thenAccept(outcome -> print(id, outcome))
                .toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void print(int id, Outcome<byte[]> outcome) {
    String detail = outcome instanceof Outcome.Completed<byte[]> ? "" : " " + outcome;
    System.out.println(OUTCOME + id + " " + outcome.getClass().getSimpleName() + detail);
  }
}
