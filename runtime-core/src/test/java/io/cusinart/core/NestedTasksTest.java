package io.cusinart.core;

import static io.cusinart.core.TaskOutcomes.awaitOutcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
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
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests tasks that wait for nested tasks, on two nodes with two threads per worker pool. */
@Tag("cluster")
@Timeout(60)
@Tag("slow")
final class NestedTasksTest {

  private static final int MAX_IN_FLIGHT = 64;
  private static final int DEPTH = 4;

  /**
   * Timeout of each wait. It is shorter than JUnit's, so that a hanging test names the condition it
   * waited for.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  private static final AtomicInteger RUNNING = new AtomicInteger();
  private static final ReentrantLock LOCK = new ReentrantLock();
  private static volatile CountDownLatch allSubmitted = new CountDownLatch(0);
  private static CountDownLatch gate = new CountDownLatch(1);

  @BeforeAll
  static void startTwoSmallNodes() {
    NodeSettings defaults = NodeSettings.defaults();
    var execution =
        new ExecutionSettings(
            2,
            2,
            1_000,
            Duration.ofSeconds(2),
            Duration.ofSeconds(10),
            new SubmissionSettings(MAX_IN_FLIGHT, 0, 0),
            new LaneSettings(Duration.ofSeconds(60), Duration.ofMillis(200), 1));
    cluster =
        LocalCluster.start(2, defaults.withKernel(defaults.kernel().withExecution(execution)));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static ComputationCost cost(boolean blocking) {
    return blocking ? ComputationCost.LIGHT.asBlocking() : ComputationCost.LIGHT;
  }

  private static <I, O> TaskHandle<O> submit(DistributedComputation<I, O> computation, I input) {
    return cluster.engine().submit(computation, input, Options.DEFAULT.withTimeout(TIMEOUT));
  }

  /** Submits all parents before their nested tasks can use up the limit of tasks in flight. */
  private static List<TaskHandle<Integer>> submitTogether(
      int count, DistributedComputation<Integer, Integer> parent, int input) {
    allSubmitted = new CountDownLatch(1);
    var handles = Stream.generate(() -> submit(new Delayed(parent), input)).limit(count).toList();
    allSubmitted.countDown();
    return handles;
  }

  record Delayed(DistributedComputation<Integer, Integer> parent)
      implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) throws Exception {
      allSubmitted.await();
      return parent.execute(input, context);
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return parent.estimateCost(input);
    }
  }

  private static <O> void assertAllReturn(O expected, List<TaskHandle<O>> handles)
      throws Exception {
    for (TaskHandle<O> each : handles) {
      assertThat(awaitOutcome(each))
          .isInstanceOfSatisfying(
              Outcome.Completed.class,
              completed -> assertThat(completed.value()).isEqualTo(expected));
    }
  }

  static Stream<Arguments> waitsByPoolType() {
    return Stream.of(NestedTaskWait.values())
        .flatMap(wait -> Stream.of(Arguments.of(wait, true), Arguments.of(wait, false)));
  }

  /** Fails if a waiting task keeps its slot in the pool: all parents then exceed their deadline. */
  @ParameterizedTest
  @MethodSource("waitsByPoolType")
  void moreWaitingParentsThanThreadsComplete(NestedTaskWait wait, boolean blocking)
      throws Exception {
    var tree = new NestedTaskWait.Tree(wait, blocking);

    assertAllReturn(1 << DEPTH, submitTogether(20, tree, DEPTH));
  }

  /** Waits for a nested task while it holds a lock that other tasks need. */
  record Locking(boolean blocking) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer depth, TaskContext context) {
      if (depth == 0) {
        return 1;
      }
      LOCK.lock();
      try {
        return context.engine().submit(this, depth - 1, Options.DEFAULT).join();
      } finally {
        LOCK.unlock();
      }
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return cost(blocking);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void parentsThatWaitWhileHoldingALockComplete(boolean blocking) throws Exception {
    assertAllReturn(1, Stream.generate(() -> submit(new Locking(blocking), 1)).limit(20).toList());
  }

  /** A chain of nested tasks on alternating nodes. The last one waits for the gate. */
  record Chain(boolean blocking) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer depth, TaskContext context) throws Exception {
      RUNNING.incrementAndGet();
      try {
        if (depth == 0) {
          gate.await();
          return 0;
        }
        var other = Target.node("local-" + (1 + depth % 2));
        var there = Options.DEFAULT.withTarget(other);
        return context.engine().submit(this, depth - 1, there).join();
      } finally {
        RUNNING.decrementAndGet();
      }
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return cost(blocking);
    }
  }

  private static void awaitRunning(int bodies) {
    await("%d bodies".formatted(bodies)).atMost(TIMEOUT).until(() -> RUNNING.get() == bodies);
  }

  /** Fails if nested tasks continue, here until their own deadline of five minutes. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cancellingATaskCancelsItsNestedTasksOnAllNodes(boolean blocking) throws Exception {
    var chains = Stream.generate(() -> submit(new Chain(blocking), 9)).limit(2).toList();
    awaitRunning(20);

    chains.forEach(TaskHandle::cancel);

    awaitRunning(0);
    for (TaskHandle<Integer> each : chains) {
      assertThat(awaitOutcome(each)).isInstanceOf(Outcome.Cancelled.class);
    }
    assertThat(submit((String text, TaskContext _) -> text, "still takes tasks").join())
        .isNotEmpty();
  }

  @Test
  void deadlineOfATaskCancelsItsNestedTasksOnAllNodes() throws Exception {
    var soon = Options.DEFAULT.withTimeout(Duration.ofSeconds(2));
    var chain = cluster.engine().submit(new Chain(true), 9, soon);
    awaitRunning(10);

    awaitRunning(0);
    assertThat(awaitOutcome(chain)).isInstanceOf(Outcome.Cancelled.class);
  }

  /**
   * Each parent submits more tasks than the engine's limit, and each of those has nested tasks too.
   */
  @Test
  void parentsMayExceedTheInFlightLimitWithNestedTasks() throws Exception {
    DistributedComputation<Integer, Integer> parent =
        (count, context) -> {
          var handles =
              Stream.generate(() ->
                      context
                          .engine()
                          .submit(
                              new NestedTaskWait.Tree(NestedTaskWait.ALL_OF, false),
                              1,
                              Options.DEFAULT))
                  .limit(count)
                  .toList();
          return handles.stream().mapToInt(TaskHandle::join).sum();
        };

    assertAllReturn(4 * MAX_IN_FLIGHT, submitTogether(4, parent, 2 * MAX_IN_FLIGHT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nestedTasksOfALargeMapComplete(boolean blocking) throws Exception {
    var results = new SummingSubscriber();
    cluster
        .engine()
        .map(
            new NestedTaskWait.Tree(NestedTaskWait.JOIN_OF_HANDLES, blocking),
            Collections.nCopies(blocking ? 1_000 : 10_000, 1),
            Options.DEFAULT)
        .subscribe(results);

    assertThat(results.sum().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isEqualTo(blocking ? 2_000 : 20_000);
  }

  /**
   * Computes on a virtual thread until the gate opens, without ever releasing its carrier thread.
   */
  record Computing() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) {
      RUNNING.incrementAndGet();
      while (gate.getCount() > 0 && !context.cancelled()) {
        Thread.onSpinWait();
      }
      RUNNING.decrementAndGet();
      return input;
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return cost(true);
    }
  }

  /** Fails if results are reported by virtual threads, which then find no free carrier thread. */
  @Test
  void tasksThatOccupyAllCarrierThreadsDoNotDelayOthers() throws Exception {
    var computing = Stream.generate(() -> submit(new Computing(), 1)).limit(4).toList();
    int carriers = Math.min(4, Runtime.getRuntime().availableProcessors());
    await("busy carriers").atMost(TIMEOUT).until(() -> RUNNING.get() >= carriers);

    assertThat(submit((String text, TaskContext _) -> text, "quick").join()).isEqualTo("quick");
    assertThat(RUNNING.get()).isPositive();

    gate.countDown();
    assertAllReturn(1, computing);
    gate = new CountDownLatch(1);
  }

  /** Submits itself again without end and returns the error message that stops it. */
  record Endless() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer depth, TaskContext context) {
      try {
        return context.engine().submit(this, depth + 1, Options.DEFAULT).join();
      } catch (RuntimeFailure.Invalid refused) {
        return String.valueOf(refused.getMessage());
      }
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return cost(true);
    }
  }

  @Test
  void infiniteRecursionFailsAtTheDepthLimit() throws Exception {
    assertThat(submit(new Endless(), 0).join())
        .isEqualTo(
            "a task at depth 1000, the limit, cannot submit another one; end the recursion earlier");
  }
}
