package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Outcome;
import io.cusinart.api.Priority;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Orders.Size;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.GivenUp;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Limits of a worker pool with one thread: backlog, deadlines, stuck bodies and waiting bodies. */
@Timeout(30)
final class WorkerPoolLimitsTest {

  private static final Duration STUCK_AFTER = Duration.ofMillis(200);
  private static final int MAX_STUCK = 2;

  /** Bodies use these to signal that they run, and to wait until they may end. */
  private static Semaphore started = new Semaphore(0);

  private static Semaphore gate = new Semaphore(0);
  private static Function<Integer, CompletableFuture<Integer>> nested =
      _ -> new CompletableFuture<>();

  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final WorkerPools pools =
      SmallWorkerPools.of(1_000, new LaneSettings(Duration.ofSeconds(60), STUCK_AFTER, MAX_STUCK));

  /** Waits at the gate and can be interrupted there. */
  record Gated() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) throws InterruptedException {
      started.release();
      gate.acquire();
      return input;
    }
  }

  /** Waits at the gate and ignores interrupts. */
  record Uninterruptible() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      started.release();
      gate.acquireUninterruptibly();
      return input;
    }
  }

  /** Computes until the gate opens, and ignores interrupts. */
  record Spinning() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      started.release();
      while (gate.availablePermits() == 0) {
        Thread.onSpinWait();
      }
      return input;
    }
  }

  @BeforeEach
  void closeTheGate() {
    started = new Semaphore(0);
    gate = new Semaphore(0);
  }

  @AfterEach
  void closePools() {
    gate.release(1_000);
    pools.close();
  }

  private void offer(Request.RunTask task) {
    assertThat(pools.offer(task, replies::add)).isEmpty();
  }

  private Reply.Refused reject(Request.RunTask task) {
    return pools.offer(task, replies::add).orElseThrow();
  }

  private <T extends Reply> T awaitReply(Class<T> type) throws InterruptedException {
    Reply next = replies.poll(20, TimeUnit.SECONDS);
    assertThat(next).isInstanceOf(type);
    return type.cast(next);
  }

  private void run(Object computation, long task) throws InterruptedException {
    offer(order(task).computing(computation));
    started.acquire();
  }

  private void awaitCompletion(long task) throws InterruptedException {
    assertThat(awaitReply(Reply.Completed.class).key()).isEqualTo(Orders.key(task));
  }

  private static Orders predicted(long task, Duration run) {
    return order(task).predicted(run);
  }

  /** Turns red when the predicted run time of waiting tasks has no limit. */
  @Test
  void taskBeyondTheBacklogBoundIsRejectedWithARetryHint() throws Exception {
    run(new Gated(), 1);
    offer(predicted(2, Duration.ofHours(5)).computing(new Size()));
    Reply.Refused rejection = reject(predicted(3, Duration.ofSeconds(10)).computing(new Size()));

    assertThat(rejection.reason()).isEqualTo(Outcome.Reason.QUEUE_FULL);
    assertThat(rejection.detail())
        .isEqualTo(
            "node a has a backlog of PT1M for each thread, and this task would exceed the limit (cusinart.execution.backlog-bound)");
    assertThat(rejection.retryAfter()).isEqualTo(Duration.ofSeconds(10));
    assertThat(pools.load().queued()).isEqualTo(1);
  }

  @Test
  void urgentTaskOvertakesTasksThatWaitLonger() throws Exception {
    run(new Gated(), 1);
    offer(order(2).of(Priority.LOW).computing(new Size()));
    offer(order(4).of(Priority.HIGH).computing(new Size()));
    gate.release();

    awaitCompletion(1);
    awaitCompletion(4);
    awaitCompletion(2);
  }

  private void learnThatPredictionsHold() throws InterruptedException {
    for (int i = 0; i < 8; i++) {
      offer(predicted(100 + i, Duration.ofNanos(1)).computing(new Size()));
      awaitCompletion(100 + i);
    }
  }

  /** Turns red when a hopeless task waits in the queue until its deadline. */
  @Test
  void taskThatCannotStartBeforeItsDeadlineIsRejectedAtOnce() throws Exception {
    learnThatPredictionsHold();
    run(new Gated(), 1);
    offer(predicted(2, Duration.ofSeconds(20)).computing(new Size()));
    Reply.Refused rejection = reject(order(3).within(Duration.ofSeconds(19)).computing(new Size()));

    assertThat(rejection.reason()).isEqualTo(Outcome.Reason.DEADLINE_UNREACHABLE);
    assertThat(rejection.detail())
        .isEqualTo("the task would wait for PT20S on node a, but its deadline is in PT19S");
    assertThat(rejection.retryAfter()).isEqualTo(Duration.ofSeconds(20));
    offer(order(4).within(Duration.ofSeconds(21)).computing(new Size()));
    offer(order(5).within(Duration.ofSeconds(19)).of(Priority.HIGH).computing(new Size()));
  }

  /** Turns red when an unverified guess is a reason to reject a task. */
  @Test
  void noTaskIsRejectedForItsDeadlineBeforePredictionsAreVerified() throws Exception {
    run(new Gated(), 1);
    offer(predicted(2, Duration.ofSeconds(20)).computing(new Size()));

    offer(order(3).within(Duration.ofSeconds(1)).computing(new Size()));
  }

  /** Turns red when a thread starts a task without checking its deadline. */
  @Test
  void taskThatWaitedPastItsDeadlineIsCancelledWithoutRunning() throws Exception {
    run(new Gated(), 1);
    offer(order(2).within(Duration.ofMillis(1)).computing(new Gated()));
    await("the deadline").pollDelay(Duration.ofMillis(5)).until(() -> true);
    gate.release();

    awaitCompletion(1);
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(2), false));
    assertThat(started.availablePermits()).isZero();
  }

  private void sweepAfterStuckTimeout() {
    pools.sweep(System.nanoTime() + STUCK_AFTER.toNanos());
  }

  /** Turns red when the pool waits for a body that ignores its interrupt. */
  @Test
  void threadOfABodyThatIgnoresItsCancellationIsReplaced() throws Exception {
    for (Object computation : List.of(new Uninterruptible(), new Spinning())) {
      run(computation, 1);
      offer(order(2).computing(new Size()));
      pools.cancel(Orders.key(1));
      pools.sweep(System.nanoTime());
      assertThat(replies).isEmpty();

      sweepAfterStuckTimeout();
      assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(1), true));
      awaitCompletion(2);
      assertThat(pools.hasAttempt(Orders.key(1))).isFalse();
      assertThat(pools.load().stuck()).isEqualTo(1);

      gate.release();
      await("the end of the stuck body").until(() -> pools.load().stuck() == 0);
      gate.drainPermits();
      assertThat(replies).as("what it answers late").isEmpty();
      assertThat(pools.load().backlogNanos()).isZero();
    }
  }

  @Test
  void threadOfABodyThatIgnoresItsDeadlineIsReplaced() throws Exception {
    offer(order(1).within(Duration.ofHours(1)).computing(new Uninterruptible()));
    started.acquire();
    await("its end")
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          pools.sweep(System.nanoTime() + Duration.ofHours(1).toNanos());
          return pools.load().stuck() == 1;
        });

    assertThat(awaitReply(Reply.Located.class).frames()).contains("Uninterruptible");
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(1), true));
  }

  private void startStuckBodies(int bodies) throws InterruptedException {
    for (int i = 1; i <= bodies; i++) {
      run(new Uninterruptible(), i);
      pools.cancel(Orders.key(i));
      sweepAfterStuckTimeout();
      assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(i), true));
    }
  }

  /** Turns red when the number of stuck bodies has no limit: each holds a thread and its memory. */
  @Test
  void poolWithTheMaximumOfStuckBodiesRejectsTasksUntilOneEnds() throws Exception {
    startStuckBodies(MAX_STUCK);
    Reply.Refused rejection = reject(order(9).computing(new Size()));

    assertThat(rejection.reason()).isEqualTo(Outcome.Reason.QUEUE_FULL);
    assertThat(rejection.detail())
        .isEqualTo(
            "2 tasks ignore their cancellation on node a, which is its limit (cusinart.execution.max-stuck); fix them or use `submit --isolate`, and run `cusinart restart a`");
    gate.release();
    await("room").until(() -> pools.offer(order(9).computing(new Size()), replies::add).isEmpty());
    awaitCompletion(9);
  }

  @Test
  void stuckBodyWhoseMemoryAnotherTaskNeedsBlocksTheWorkerUntilItEnds() throws Exception {
    long heap = Runtime.getRuntime().maxMemory();
    offer(Orders.declaring(1 << 20, order(1).computing(new Uninterruptible())));
    started.acquire();
    pools.cancel(Orders.key(1));
    sweepAfterStuckTimeout();
    assertThat(pools.stuckAttempts()).hasSize(1);
    assertThat(pools.isBlockedByStuckTasks()).isFalse();

    offer(Orders.declaring(heap, order(2).computing(new Size())));
    await().until(pools::isBlockedByStuckTasks);
    pools.cancel(Orders.key(2));
    assertThat(pools.isBlockedByStuckTasks()).isTrue();

    gate.release();
    await().until(() -> !pools.isBlockedByStuckTasks());
  }

  @Test
  void lackOfDescriptorsReturnsQueuedTasksAndRejectsNewOnes() throws Exception {
    run(new Gated(), 1);
    offer(order(2).computing(new Size()));

    pools.setLacksDescriptors(true);
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(2), false));
    assertThat(reject(order(3).computing(new Size())).detail()).endsWith("`cusinart restart a`");

    pools.setLacksDescriptors(false);
    offer(order(3).computing(new Size()));
  }

  private void useDefaultStuckLimit(int cpuThreads) {
    pools.adapt(
        SmallWorkerPools.settings(1_000, new LaneSettings(Duration.ofSeconds(60), STUCK_AFTER, 16))
            .withCpuThreads(cpuThreads)
            .withBlockingThreads(40));
  }

  @Test
  void poolOfSixteenThreadsToleratesFourStuckBodiesForEach() throws Exception {
    useDefaultStuckLimit(16);
    startStuckBodies(64);

    assertThat(reject(order(99).computing(new Size())).detail()).startsWith("64 tasks ignore");
    assertThat(pools.usage().stuck()).isTrue();
  }

  @Test
  void cancellationOfOneBlockingJobDoesNotReachTheDefaultLimit() throws Exception {
    useDefaultStuckLimit(1);
    for (int i = 0; i < 40; i++) {
      offer(order(i).blocking().computing(new Uninterruptible()));
    }
    started.acquire(40);
    for (int i = 0; i < 40; i++) {
      pools.cancel(Orders.key(i));
    }
    sweepAfterStuckTimeout();
    replies.clear();

    assertThat(pools.usage().stuck()).isFalse();
    offer(order(99).blocking().computing(new Size()));
    awaitCompletion(99);
  }

  @Test
  void cancelledDeadlockOnAllThreadsLeavesTheFullCapacity() throws Exception {
    useDefaultStuckLimit(2);
    for (int i = 0; i < 64; i++) {
      offer(order(i).computing(new Uninterruptible()));
    }
    await("the growth of the pool")
        .forever()
        .until(() -> {
          pools.sweep(System.nanoTime());
          return started.tryAcquire(64);
        });
    for (int i = 0; i < 64; i++) {
      pools.cancel(Orders.key(i));
    }
    sweepAfterStuckTimeout();

    assertThat(pools.isBlockedByStuckTasks()).isFalse();
    run(new Gated(), 98);
    run(new Gated(), 99);
    pools.close();
    assertThat(pools.stuckAttempts()).hasSizeGreaterThanOrEqualTo(64);
  }

  @Test
  void youngTaskIsLongOnceItIsFarBeyondItsPrediction() {
    long second = 1_000_000_000;
    assertThat(WorkerRegistry.mayOutlast(10 * second, 3 * second, second)).isTrue();
    assertThat(WorkerRegistry.mayOutlast(10 * second, 3 * second, 2 * second)).isFalse();
    assertThat(WorkerRegistry.mayOutlast(10 * second, second / 2, 0)).isFalse();
  }

  @Test
  void onlyRunningTasksThatOutlastADrainAreLong() throws Exception {
    offer(predicted(1, Duration.ofSeconds(9)).computing(new Gated()));
    started.acquire();
    offer(predicted(2, Duration.ofHours(1)).computing(new Gated()));
    assertThat(pools.countLongTasks()).isZero();

    gate.release();
    started.acquire();
    assertThat(pools.countLongTasks()).isOne();
  }

  @Test
  void restartAwaitsNeitherStuckNorQueuedTasksAndIsNamedInRejections() throws Exception {
    startStuckBodies(1);
    offer(predicted(11, Duration.ofSeconds(1)).computing(new Gated()));
    started.acquire();
    offer(predicted(12, Duration.ofSeconds(1)).computing(new Gated()));
    pools.setRefusing(true);

    assertThat(pools.countRunningTasks()).isOne();
    assertThat(
            pools
                .offer(predicted(13, Duration.ofSeconds(1)).computing(new Gated()), replies::add)
                .orElseThrow()
                .detail())
        .contains("for a restart");
  }

  /** Turns red when tasks wait for a thread that will never be free. */
  @Test
  void tasksBehindTheLastStuckBodyAreReturnedUnstarted() throws Exception {
    startStuckBodies(MAX_STUCK - 1);
    run(new Uninterruptible(), 5);
    offer(order(6).computing(new Uninterruptible()));
    offer(order(7).computing(new Size()));
    pools.cancel(Orders.key(5));
    sweepAfterStuckTimeout();
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(5), true));
    started.acquire();
    pools.cancel(Orders.key(6));
    sweepAfterStuckTimeout();

    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(6), true));
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(7), false));
    assertThat(pools.load().stuck()).isEqualTo(MAX_STUCK);
  }

  /**
   * Computes a Fibonacci number from the results of two nested tasks, and blocks its thread until
   * they have ended.
   */
  record Fibonacci(int n) implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String input, TaskContext context) {
      if (n < 2) {
        return n;
      }
      var left = nested.apply(n - 1);
      var right = nested.apply(n - 2);
      return left.join() + right.join();
    }
  }

  /** Offers a Fibonacci task to the pool and returns a future of its result. */
  private CompletableFuture<Integer> fibonacci(int n, long task) {
    var result = new CompletableFuture<Integer>();
    pools
        .offer(
            order(task).computing(new Fibonacci(n)),
            reply -> {
              if (reply instanceof Reply.Completed done) {
                result.complete((Integer) Orders.CODEC.decode(done.result().bytes()));
              } else {
                result.completeExceptionally(new IllegalStateException(reply.toString()));
              }
            })
        .ifPresent(refused -> result.completeExceptionally(new IllegalStateException("refused")));
    return result;
  }

  /** Turns red (it never ends) when no thread is started beside bodies that wait. */
  @Test
  void bodiesCanWaitForQueuedTasksOnTemporaryThreads() throws Exception {
    var tasks = new AtomicLong(1);
    nested = n -> fibonacci(n, tasks.getAndIncrement());
    CompletableFuture<Integer> result = nested.apply(7);
    await("the sum")
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          pools.sweep(System.nanoTime());
          return result.isDone();
        });
    assertThat(result.join()).isEqualTo(13);

    // Now one body runs at a time again: no other starts beside one that computes.
    pools.sweep(System.nanoTime());
    run(new Spinning(), 1_001);
    pools.sweep(System.nanoTime());
    pools.sweep(System.nanoTime());
    offer(order(1_002).computing(new Spinning()));
    pools.sweep(System.nanoTime());
    pools.sweep(System.nanoTime());
    assertThat(pools.load().running()).isEqualTo(1);
    assertThat(pools.load().queued()).isEqualTo(1);
  }

  /**
   * Turns red when a single sweep can add a thread: every body is parked for a moment now and then.
   */
  @Test
  void bodyThatIsParkedAtASingleSweepAddsNoThread() throws Exception {
    run(new Gated(), 1);
    offer(order(2).computing(new Gated()));
    await("the body to wait").pollDelay(Duration.ofMillis(20)).until(() -> true);
    pools.sweep(System.nanoTime());
    assertThat(started.tryAcquire(200, TimeUnit.MILLISECONDS)).as("another begins").isFalse();

    pools.sweep(System.nanoTime());
    started.acquire();
    assertThat(pools.load().running()).isEqualTo(2);
  }

  /** Changes its thread in ways that the next body must not see. */
  record ChangesItsThread() implements DistributedComputation<String, String> {
    @Override
    @SuppressWarnings("ThreadPriorityCheck")
    public String execute(String input, TaskContext context) {
      Thread thread = Thread.currentThread();
      thread.setName("mine");
      thread.setPriority(Thread.MIN_PRIORITY);
      thread.setContextClassLoader(null);
      thread.setUncaughtExceptionHandler((_, _) -> {});
      thread.interrupt();
      return input;
    }
  }

  record DescribesItsThread() implements DistributedComputation<String, ArrayList<String>> {
    @Override
    public ArrayList<String> execute(String input, TaskContext context) {
      Thread thread = Thread.currentThread();
      return new ArrayList<>(
          List.of(
              thread.getName(),
              "" + thread.getPriority(),
              "" + (thread.getContextClassLoader() != null),
              "" + (thread.getUncaughtExceptionHandler() instanceof ThreadGroup),
              "" + thread.isInterrupted()));
    }
  }

  /** Turns red when changes to a thread are not undone after a body. */
  @Test
  void changesOfABodyToItsThreadAreUndoneForTheNextBody() throws Exception {
    offer(order(1).computing(new ChangesItsThread()));
    awaitCompletion(1);
    offer(order(2).computing(new DescribesItsThread()));

    assertThat(Orders.CODEC.decode(awaitReply(Reply.Completed.class).result().bytes()))
        .isEqualTo(List.of("cusinart-cpu-a-1", "5", "true", "true", "false"));
  }
}
