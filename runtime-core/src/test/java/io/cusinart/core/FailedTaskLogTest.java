package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the stack traces of failed tasks, as a program that waits for them logs them. */
@Tag("cluster")
@Timeout(60)
final class FailedTaskLogTest {

  private static final String THROWN =
      "java.lang.IllegalStateException at io.cusinart.core.FailedTaskLogTest$Throws.execute(FailedTaskLogTest.java:";

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  record Throws() implements DistributedComputation<String, String> {
    @Override
    public String execute(String why, TaskContext task) {
      throw new IllegalStateException(why);
    }
  }

  record Waits() implements DistributedComputation<String, String> {
    @Override
    public String execute(String why, TaskContext task) {
      Options there = Options.DEFAULT.withTarget(Target.node("local-1"));
      return task.engine().submit(new Throws(), why, there).join();
    }
  }

  record Calls() implements Callable<String> {
    @Override
    public String call() {
      throw new IllegalStateException("no luck");
    }
  }

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(2);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static TaskHandle<String> failing(DistributedComputation<String, String> body) {
    Options there = Options.DEFAULT.withTarget(Target.node("local-2"));
    return cluster.engine().submit(body, "no luck", there);
  }

  private static List<String> logOf(ThrowingCallable wait) {
    var text = new StringWriter();
    catchThrowable(wait).printStackTrace(new PrintWriter(text));
    return text.toString().lines().map(String::strip).toList();
  }

  @Test
  void exceptionOfJoinNamesTheRemoteCauseAndTheWaitingLine() {
    List<String> log = logOf(() -> failing(new Throws()).join());

    assertThat(log.getFirst()).contains(THROWN, "on node local-2: no luck");
    assertThat(log.get(1)).startsWith("at io.cusinart.core.FailedTaskLogTest.");
    assertThat(log)
        .containsSubsequence("Caused by: java.lang.IllegalStateException: no luck")
        .noneMatch(line -> line.matches("at io\\.cusinart\\.(api|core\\.[a-z]).*"));
  }

  @Test
  void exceptionOfAFutureContainsTheRemoteCauseWithoutRuntimeFrames() {
    var result = failing(new Throws()).result().toCompletableFuture();
    List<String> log = logOf(() -> result.get(20, TimeUnit.SECONDS));

    assertThat(log.getFirst()).contains("ExecutionException", THROWN, "on node local-2: no luck");
    assertThat(log.stream().filter(line -> line.startsWith("at io.cusinart.core.engine.")))
        .hasSizeLessThan(3);
    assertThat(log).noneMatch(line -> line.contains("netty") || line.contains("VirtualThread"));
  }

  @Test
  void exceptionOfAnExecutorFutureContainsTheRemoteCause() {
    try (var executor = cluster.engine().asExecutorService()) {
      var future = executor.submit(new Calls());

      assertThat(logOf(() -> future.get(20, TimeUnit.SECONDS)).getFirst())
          .contains(
              "java.lang.IllegalStateException at io.cusinart.core.FailedTaskLogTest$Calls.call");
    }
  }

  @Test
  void printedOutcomeContainsTheRemoteCause() {
    Outcome<String> outcome = failing(new Throws()).outcome().toCompletableFuture().join();

    assertThat(outcome.toString()).contains(THROWN, "on node local-2: no luck");
  }

  @Test
  void exceptionOfANestedTaskNamesItsOwnNodeFirst() {
    List<String> log = logOf(() -> failing(new Waits()).join());

    assertThat(log.getFirst()).contains(THROWN, "on node local-1: no luck");
    assertThat(log.get(1)).startsWith("at io.cusinart.core.FailedTaskLogTest.");
    assertThat(log).anyMatch(line -> line.contains("FailedTaskLogTest$Waits.execute"));
    assertThat(log).hasSizeLessThan(90);
  }

  /**
   * Turns red when waiting threads share one exception: the second would see the stack trace of the
   * first.
   */
  @Test
  void everyWaitingThreadGetsItsOwnException() {
    TaskHandle<String> handle = failing(new Throws());

    Throwable one = catchThrowable(handle::join);
    Throwable other = catchThrowable(handle::join);

    assertThat(one).isInstanceOf(ComputationFailed.class).isNotSameAs(other);
    assertThat(one).hasSameClassAs(other).hasMessage(other.getMessage());
  }
}
