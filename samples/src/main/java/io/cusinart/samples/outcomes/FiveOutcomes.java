package io.cusinart.samples.outcomes;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Progress;
import io.cusinart.api.Target;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.function.UnaryOperator;

/**
 * A sample of the five outcomes of a task, on a cluster of three nodes in this JVM.
 *
 * <p>{@link Outcome} is sealed, so a {@code switch} over it needs no {@code default}: a program
 * that handles the five cases has handled everything that can happen to its task.
 */
public final class FiveOutcomes {

  private static final int NODES = 3;
  private static final int SLEEP_SECONDS = 60;

  private FiveOutcomes() {}

  /** Prints the outcome of each task. */
  public static void main(String[] args) throws InterruptedException {
    run(System.out);
  }

  static void run(PrintStream out) throws InterruptedException {
    try (LocalCluster cluster = LocalCluster.start(NODES, shortDrain())) {
      outcomes(cluster).forEach((what, outcome) -> out.printf("%s: %s%n", what, describe(outcome)));
    }
  }

  /** Shortens the time that a node waits for its tasks when it is closed. */
  private static NodeSettings shortDrain() {
    NodeSettings defaults = NodeSettings.defaults();
    KernelSettings kernel = defaults.kernel();
    return defaults.withKernel(
        kernel.withExecution(kernel.execution().withDrainTimeout(Duration.ofMillis(300))));
  }

  /** Produces one outcome of each kind, in the order of {@link Outcome}. Closes the last node. */
  static Map<String, Outcome<String>> outcomes(LocalCluster cluster) throws InterruptedException {
    ExecutionEngine engine = cluster.engine();
    var outcomes = new LinkedHashMap<String, Outcome<String>>();
    outcomes.put("a task that returns", await(engine.submit(greet(), "world", Options.DEFAULT)));
    outcomes.put("a task that throws", await(engine.submit(greet(), "", Options.DEFAULT)));
    outcomes.put(
        "a task for a node that is not there",
        await(engine.submit(greet(), "world", onNode("local-99"))));
    outcomes.put("a task that its caller cancels", cancelRunningTask(engine));
    outcomes.put("a task that may run once, whose node goes", closeNodeOfRunningTask(cluster));
    return outcomes;
  }

  private static DistributedComputation<String, String> greet() {
    return (name, _) -> {
      if (name.isEmpty()) {
        throw new IllegalArgumentException("whom shall I greet?");
      }
      return "hello " + name;
    };
  }

  private static UnaryOperator<Options> onNode(String node) {
    return options -> options.withTarget(Target.node(node));
  }

  private static Outcome<String> cancelRunningTask(ExecutionEngine engine)
      throws InterruptedException {
    TaskHandle<String> handle =
        engine.submit(new CancellableSleep(), SLEEP_SECONDS, Options.DEFAULT);
    awaitStart(handle);
    handle.cancel();
    return await(handle);
  }

  /**
   * Closes the node on which a task is running. With at-most-once delivery the task is not started
   * again, and its caller cannot know whether it had finished its work. With the default delivery
   * it would be started on another node.
   */
  private static Outcome<String> closeNodeOfRunningTask(LocalCluster cluster)
      throws InterruptedException {
    Cusinart last = cluster.nodes().getLast();
    Options once =
        Options.DEFAULT
            .withDelivery(Delivery.atMostOnce())
            .withTarget(Target.node(last.self().id().value()));
    TaskHandle<String> handle =
        cluster.engine().submit(new CancellableSleep(), SLEEP_SECONDS, once);
    awaitStart(handle);
    last.close();
    return await(handle);
  }

  private static Outcome<String> await(TaskHandle<String> handle) {
    return handle.outcome().toCompletableFuture().join();
  }

  /** Blocks until the body reports progress. */
  private static void awaitStart(TaskHandle<String> handle) throws InterruptedException {
    var started = new CountDownLatch(1);
    handle
        .progress()
        .subscribe(
            new Flow.Subscriber<Progress>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(1);
              }

              @Override
              public void onNext(Progress progress) {
                started.countDown();
              }

              @Override
              public void onError(Throwable failure) {
                started.countDown();
              }

              @Override
              public void onComplete() {
                started.countDown();
              }
            });
    started.await();
  }

  /** Describes an outcome, and how a program should react to it. */
  static String describe(Outcome<String> outcome) {
    return switch (outcome) {
      case Outcome.Completed<String>(String value, var receipt) ->
          "completed with [%s] on %s".formatted(value, receipt.attempts().getLast().node());
      case Outcome.Failed<String>(var cause, _) -> "failed, fix it: " + cause.getMessage();
      case Outcome.Rejected<String>(var reason, String detail, Duration retryAfter, _) ->
          String.format(
              Locale.ROOT,
              "rejected, never started, try again in %d ms: %s, %s",
              retryAfter.toMillis(),
              reason,
              detail);
      case Outcome.Cancelled<String>(boolean started, var by, _) ->
          "cancelled by %s, %s".formatted(by, started ? "it had begun" : "it had not begun");
      case Outcome.Unknown<String>(String detail, _) -> "unknown, look before retrying: " + detail;
    };
  }
}
