package io.cusinart.core;

import static io.cusinart.core.TaskOutcomes.awaitOutcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.LaneSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.SubmissionSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests every kind of outcome and its receipt on three real nodes in this JVM. */
@Tag("cluster")
@Timeout(60)
final class TaskOutcomeTest {

  private static final int MAX_IN_FLIGHT_BYTES = 400_000;

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static ExecutionEngine engine;

  // Shared between the tests and their tasks, which run in this JVM.
  private static final AtomicInteger STARTED = new AtomicInteger();
  private static final Set<NodeId> RAN_ON = Collections.synchronizedSet(new HashSet<>());
  private static CountDownLatch gate = new CountDownLatch(0);

  @BeforeAll
  static void startCluster() {
    cluster = LocalCluster.start(3, settings());
    engine = cluster.engine();
  }

  private static NodeSettings settings() {
    NodeSettings defaults = NodeSettings.defaults();
    ExecutionSettings like = defaults.kernel().execution();
    var limits = new SubmissionSettings(100_000, MAX_IN_FLIGHT_BYTES, 0.05);
    return defaults.withKernel(
        defaults
            .kernel()
            .withExecution(
                new ExecutionSettings(
                    2,
                    like.blockingThreads(),
                    like.queueBound(),
                    like.cancelGrace(),
                    like.drainTimeout(),
                    limits,
                    new LaneSettings(like.lanes().backlogBound(), Duration.ofSeconds(30), 16))));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void closeTheGate() {
    STARTED.set(0);
    RAN_ON.clear();
    gate = new CountDownLatch(1);
  }

  @AfterEach
  void openTheGate() {
    gate.countDown();
  }

  private static void awaitStarted(int count) {
    org.awaitility.Awaitility.await("bodies that run")
        .atMost(Duration.ofSeconds(20))
        .until(() -> STARTED.get() >= count);
  }

  private static void recordStart(TaskContext task) {
    RAN_ON.add(task.node());
    STARTED.incrementAndGet();
  }

  /** Waits for the gate and ignores interrupts. */
  record Uninterruptible() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      recordStart(task);
      while (gate.getCount() > 0) {
        Thread.onSpinWait();
      }
      return input;
    }
  }

  /** The first attempt waits for the gate, later ones return at once. */
  record SlowFirstAttempt() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws InterruptedException {
      recordStart(task);
      if (task.attempt() == 1) {
        gate.await();
      }
      return input + task.attempt();
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  /** Throws an exception in its first {@code times} attempts. */
  record Throwing(int times) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      recordStart(task);
      if (task.attempt() <= times) {
        throw new IllegalStateException("attempt " + task.attempt());
      }
      return input;
    }
  }

  record Bytes() implements DistributedComputation<byte[], Integer> {
    @Override
    public Integer execute(byte[] input, TaskContext task) throws InterruptedException {
      recordStart(task);
      gate.await();
      return input.length;
    }

    @Override
    public ComputationCost estimateCost(byte[] input) {
      return ComputationCost.UNKNOWN.asBlocking();
    }
  }

  private static List<Receipt.End> ends(Outcome<?> outcome) {
    return outcome.receipt().attempts().stream().map(Receipt.Attempt::end).toList();
  }

  @Test
  void completedOutcomeNamesItsNodeAndRunTime() throws Exception {
    Outcome<String> ended =
        awaitOutcome(
            engine.submit(
                (Integer i, TaskContext task) -> task.node().value(), 1, Options.DEFAULT));

    assertThat(ends(ended)).containsExactly(Receipt.End.COMPLETED);
    Receipt.Attempt attempt = ended.receipt().attempts().getFirst();
    assertThat(attempt.node().value()).isEqualTo(ended.orThrow());
    assertThat(attempt.ran()).isPositive();
    assertThat(ended.receipt().elapsed()).isGreaterThanOrEqualTo(attempt.ran());
  }

  @Test
  void failedTaskIsRetriedOnOtherNodesIfRequested() throws Exception {
    Outcome<Integer> ended =
        awaitOutcome(engine.submit(new Throwing(2), 7, Options.DEFAULT.withRetryOfFailures()));

    assertThat(ended.orThrow()).isEqualTo(7);
    assertThat(ends(ended))
        .containsExactly(Receipt.End.FAILED, Receipt.End.FAILED, Receipt.End.COMPLETED);
    assertThat(RAN_ON).as("each on a node of its own").hasSize(3);
  }

  @Test
  void lastFailureIsTheOutcomeAfterAllRetries() throws Exception {
    Outcome<Integer> ended =
        awaitOutcome(engine.submit(new Throwing(9), 7, Options.DEFAULT.withRetryOfFailures()));

    assertThat(ended)
        .isInstanceOfSatisfying(
            Outcome.Failed.class,
            failed ->
                assertThat(failed.cause())
                    .isInstanceOf(RuntimeFailure.ComputationFailed.class)
                    .hasMessageContaining("attempt 3"));
    assertThat(STARTED).as("attempts within the delivery").hasValue(3);
  }

  @Test
  void failedTaskIsNotRetriedByDefault() throws Exception {
    Outcome<Integer> ended = awaitOutcome(engine.submit(new Throwing(1), 7, Options.DEFAULT));

    assertThat(ends(ended)).containsExactly(Receipt.End.FAILED);
    assertThat(STARTED).hasValue(1);
  }

  @Test
  void firstResultOfAHedgedTaskWins() throws Exception {
    Outcome<Integer> ended =
        awaitOutcome(engine.submit(new SlowFirstAttempt(), 40, Options.DEFAULT.withHedging()));

    assertThat(ended.orThrow()).isEqualTo(42);
    assertThat(ends(ended)).containsExactly(Receipt.End.OPEN, Receipt.End.COMPLETED);
    assertThat(RAN_ON).hasSize(2);
  }

  @Test
  void hedgingAndRetriesNeedMoreThanOneAttempt() {
    Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());
    Options one = Options.DEFAULT.withDelivery(Delivery.atLeastOnce(1));

    for (Options options :
        List.of(
            once.withHedging(),
            once.withRetryOfFailures(),
            one.withHedging(),
            one.withRetryOfFailures())) {
      assertThatThrownBy(() -> engine.submit(new Throwing(0), 1, options))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("use Delivery.atLeastOnce with 2 attempts or more");
    }
  }

  /** Fails if the declared cost decides: the task would never run. */
  @Test
  void taskWithADeclaredCostBeyondItsTimeoutStillRuns() throws Exception {
    record TenSeconds() implements DistributedComputation<Integer, Integer> {
      @Override
      public Integer execute(Integer input, TaskContext task) {
        return input;
      }

      @Override
      public ComputationCost estimateCost(Integer input) {
        return ComputationCost.HEAVY;
      }
    }

    assertThat(
            awaitOutcome(
                engine.submit(
                    new TenSeconds(), 1, Options.DEFAULT.withTimeout(Duration.ofSeconds(5)))))
        .isInstanceOf(Outcome.Completed.class);
  }

  // Fails if bytes are not counted: the heap would then be the only limit.
  @Test
  void taskBeyondTheInFlightBytesIsRejectedWithARetryHint() throws Exception {
    TaskHandle<Integer> first = engine.submit(new Bytes(), new byte[300_000], Options.DEFAULT);

    assertThat(awaitOutcome(engine.submit(new Bytes(), new byte[150_000], Options.DEFAULT)))
        .isInstanceOfSatisfying(
            Outcome.Rejected.class,
            rejected -> {
              assertThat(rejected.reason()).isEqualTo(Outcome.Reason.QUEUE_FULL);
              assertThat(rejected.detail()).contains("cusinart.execution.max-in-flight-bytes");
              assertThat(rejected.retryAfter()).isPositive();
            });
    gate.countDown();
    assertThat(first.join()).isEqualTo(300_000);
  }

  @Test
  void mapBeyondTheInFlightBytesWaitsAndCompletes() throws Exception {
    gate.countDown();
    List<byte[]> inputs = IntStream.range(0, 60).mapToObj(_ -> new byte[50_000]).toList();
    var results = new SummingSubscriber();

    engine.map(new Bytes(), inputs).subscribe(results);

    assertThat(results.sum().get(30, TimeUnit.SECONDS)).isEqualTo(60 * 50_000);
  }

  @Test
  void cancelledRunningTaskIsReportedAsStarted() throws Exception {
    TaskHandle<Integer> handle = engine.submit(new Bytes(), new byte[1], Options.DEFAULT);
    awaitStarted(1);

    assertThat(handle.cancel()).isTrue();

    Outcome<Integer> ended = awaitOutcome(handle);
    assertThat(ended)
        .isInstanceOfSatisfying(
            Outcome.Cancelled.class, cancelled -> assertThat(cancelled.started()).isTrue());
    assertThat(ends(ended)).containsExactly(Receipt.End.CANCELLED);
  }

  @Test
  void cancelledQueuedTaskIsReportedAsNotStarted() throws Exception {
    Options there = Options.DEFAULT.withTarget(Target.node("local-2"));
    List<TaskHandle<Integer>> busy =
        IntStream.range(0, 2)
            .mapToObj(i -> engine.submit(new Uninterruptible(), i, there))
            .toList();
    awaitStarted(2);
    TaskHandle<Integer> queued = engine.submit(new Uninterruptible(), 3, there);

    queued.cancel();

    assertThat(awaitOutcome(queued))
        .isInstanceOfSatisfying(
            Outcome.Cancelled.class, cancelled -> assertThat(cancelled.started()).isFalse());
    gate.countDown();
    busy.forEach(TaskHandle::join);
    assertThat(STARTED).hasValue(2);
  }

  /**
   * The pool gives up a cancelled task only after 30 seconds, later than the submitter stops
   * waiting.
   */
  @Test
  void cancelledTaskThatNeverStopsEndsUnknown() throws Exception {
    TaskHandle<Integer> handle =
        engine.submit(new Uninterruptible(), 1, Options.DEFAULT.withTarget(Target.node("local-3")));
    awaitStarted(1);
    handle.cancel();

    Outcome<Integer> ended = awaitOutcome(handle);

    assertThat(ended).isInstanceOf(Outcome.Unknown.class);
    assertThat(ends(ended)).containsExactly(Receipt.End.OPEN);
    assertThatThrownBy(handle::join)
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContaining("local-3 did not confirm it in time");
  }
}
