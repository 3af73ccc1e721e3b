package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Outcome;
import io.cusinart.api.TaskContext;
import io.cusinart.core.health.WorkerPoolLoad;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Orders.Size;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.GivenUp;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.LaneSettings;
import io.cusinart.core.settings.SubmissionSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class WorkerPoolsTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final LaneSettings LIMITS =
      new LaneSettings(Duration.ofSeconds(60), Duration.ofMillis(200), 2);
  private static final ExecutionSettings SETTINGS = SmallWorkerPools.settings(2, LIMITS);

  /** Bodies use these to signal that they run, and to wait until they may end. */
  private static Semaphore started = new Semaphore(0);

  private static Semaphore gate = new Semaphore(0);

  private final TestProbe<Reply> submitter = KIT.createTestProbe();
  private final WorkerPools pools = SmallWorkerPools.with(SETTINGS);

  /** Waits at the gate and can be interrupted there. */
  record Gated() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) throws InterruptedException {
      started.release();
      gate.acquire();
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
    gate.release(100);
    pools.close();
  }

  @AfterAll
  static void stopKit() {
    KIT.shutdownTestKit();
  }

  private Request.RunTask gated(long task) {
    return order(task).computing(new Gated());
  }

  private Request.RunTask quick(long task) {
    return order(task).computing(new Size());
  }

  private void offer(Request.RunTask task) {
    assertThat(pools.offer(task, submitter.ref()::tell)).isEmpty();
  }

  private void awaitStarted() throws InterruptedException {
    started.acquire();
  }

  /** Fills the cpu pool: one task runs and two wait. */
  private void fillCpuPool() throws InterruptedException {
    offer(gated(1));
    awaitStarted();
    offer(quick(2));
    offer(quick(3));
  }

  private <T extends Reply> T awaitReply(Class<T> type) {
    return submitter.expectMessageClass(type);
  }

  @Test
  void taskRunsAndItsResultIsSent() {
    offer(order(1).computing(new Size()));

    var completed = awaitReply(Reply.Completed.class);
    assertThat(completed.key()).isEqualTo(Orders.key(1));
    assertThat(Orders.CODEC.decode(completed.result().bytes())).isEqualTo(5);
  }

  /** Turns red when the queue has no limit. */
  @Test
  void taskBeyondTheQueueBoundIsRejectedWithLimitAndRetryHint() throws InterruptedException {
    fillCpuPool();
    WorkerPoolLoad before = pools.load();

    assertThat(pools.offer(quick(4), submitter.ref()::tell))
        .contains(
            new Reply.Refused(
                Orders.key(4),
                Outcome.Reason.QUEUE_FULL,
                "node a has 2 waiting tasks, which is its limit (cusinart.execution.queue-bound)",
                Duration.ofMillis(1)));
    assertThat(pools.load()).isEqualTo(before);
    assertThat(pools.cancel(Orders.key(4))).isFalse();
  }

  /**
   * Turns red when the pools keep their initial size, or drop waiting tasks beyond the new limit.
   */
  @Test
  void poolSizeAndQueueBoundChangeWhileTasksRun() throws InterruptedException {
    fillCpuPool();
    pools.adapt(SETTINGS.withQueueBound(3));
    offer(quick(4));

    pools.adapt(SETTINGS.withQueueBound(1).withCpuThreads(2));
    pools.sweep(System.nanoTime());

    // These tasks run on the second thread, while the first body still waits at the gate.
    for (int i = 0; i < 3; i++) {
      var _ = awaitReply(Reply.Completed.class);
    }
    assertThat(pools.metrics().read().processors()).isEqualTo(2);
    offer(gated(5));
    awaitStarted();
    offer(quick(6));
    assertThat(pools.offer(quick(7), submitter.ref()::tell)).isPresent();
  }

  @Test
  void retryHintGrowsWithTheRunTimeOfTasks() throws InterruptedException {
    offer(gated(1));
    awaitStarted();
    await("time to pass in the body").pollDelay(Duration.ofMillis(100)).until(() -> true);
    gate.release();
    awaitReply(Reply.Completed.class);
    fillCpuPool();

    Duration hint = pools.offer(quick(4), submitter.ref()::tell).orElseThrow().retryAfter();
    assertThat(hint).isBetween(Duration.ofMillis(15), Duration.ofSeconds(30));
  }

  @Test
  void fullCpuPoolStillAdmitsBlockingTasks() throws InterruptedException {
    fillCpuPool();

    offer(order(4).blocking().computing(new Size()));
    assertThat(awaitReply(Reply.Completed.class).key()).isEqualTo(Orders.key(4));
  }

  @Test
  void loadReportsWaitingAndRunningTasksAndTheBacklog() throws InterruptedException {
    fillCpuPool();
    WorkerPoolLoad full = pools.load();
    gate.release();
    for (int i = 0; i < 3; i++) {
      awaitReply(Reply.Completed.class);
    }

    assertThat(full).isEqualTo(new WorkerPoolLoad(2, 1, 3 * Orders.PREDICTED_NANOS, 0, 0, 0));
    await("an idle pool").until(() -> pools.load().running() == 0);
    WorkerPoolLoad idle = pools.load();
    assertThat(idle.backlogNanos()).isZero();
    assertThat(idle.completed()).isEqualTo(3);
    assertThat(idle.serviceNanos()).isPositive();
  }

  @Test
  void blockingTasksDoNotCountAsCpuBacklog() throws InterruptedException {
    offer(order(1).blocking().computing(new Gated()));
    awaitStarted();

    assertThat(pools.load()).isEqualTo(new WorkerPoolLoad(0, 1, 0, 0, 0, 0));
  }

  @Test
  void cancelledWaitingTaskNeverStarts() throws InterruptedException {
    fillCpuPool();

    assertThat(pools.cancel(Orders.key(2))).isTrue();
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(2), false));
    gate.release();
    assertThat(awaitReply(Reply.Completed.class).key()).isEqualTo(Orders.key(1));
    assertThat(awaitReply(Reply.Completed.class).key()).isEqualTo(Orders.key(3));
    submitter.expectNoMessage(Duration.ofMillis(50));
  }

  /** Turns red when a cancelled task stays in the queue until a thread reaches it. */
  @Test
  void cancelledTaskFreesItsPlaceInTheQueue() throws InterruptedException {
    fillCpuPool();
    pools.cancel(Orders.key(2));
    assertThat(pools.load().queued()).isEqualTo(1);

    offer(quick(4));
  }

  @Test
  void cancelledRunningTaskIsInterruptedAndTheNextIsNot() throws InterruptedException {
    fillCpuPool();

    assertThat(pools.cancel(Orders.key(1))).isTrue();
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(1), true));
    assertThat(awaitReply(Reply.Completed.class).key()).isEqualTo(Orders.key(2));
  }

  @Test
  void unknownAttemptCannotBeCancelled() {
    assertThat(pools.cancel(Orders.key(1))).isFalse();
  }

  @Test
  void runningTaskIsCancelledAtItsDeadline() throws InterruptedException {
    offer(order(1).within(Duration.ofMinutes(1)).computing(new Gated()));
    awaitStarted();

    pools.cancelOverdue(System.nanoTime());
    submitter.expectNoMessage(Duration.ofMillis(50));

    pools.cancelOverdue(System.nanoTime() + Duration.ofSeconds(61).toNanos());
    assertThat(awaitReply(Reply.Located.class).timedOut()).isTrue();
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(1), true));
  }

  @Test
  void onlyOverdueWaitingTasksAreCancelled() throws InterruptedException {
    offer(gated(1));
    awaitStarted();
    offer(order(2).within(Duration.ofMinutes(1)).computing(new Size()));
    offer(order(3).within(Duration.ofMinutes(2)).computing(new Size()));

    pools.cancelOverdue(System.nanoTime() + Duration.ofSeconds(61).toNanos());
    assertThat(awaitReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(2), false));
    submitter.expectNoMessage(Duration.ofMillis(50));
    assertThat(pools.load().queued()).isEqualTo(1);
  }

  @Test
  void drainReturnsWaitingTasksRejectsNewOnesAndAwaitsRunningOnes() throws InterruptedException {
    fillCpuPool();
    var drained = new CountDownLatch(1);
    Thread.startVirtualThread(() -> {
      pools.drain(Duration.ofSeconds(20));
      drained.countDown();
    });

    assertThat(List.of(awaitReply(GivenUp.class), awaitReply(GivenUp.class)))
        .containsExactlyInAnyOrder(
            new GivenUp(Orders.key(2), false), new GivenUp(Orders.key(3), false));
    assertThat(pools.offer(quick(4), submitter.ref()::tell)).contains(closing(4));
    assertThat(drained.getCount()).as("waits for what runs").isEqualTo(1);

    gate.release();
    assertThat(awaitReply(Reply.Completed.class).key()).isEqualTo(Orders.key(1));
    drained.await();
  }

  private static Reply.Refused closing(long task) {
    return new Reply.Refused(
        Orders.key(task),
        Outcome.Reason.SHUTTING_DOWN,
        "node a is shutting down",
        Duration.ofSeconds(1));
  }

  @Test
  void drainEndsAfterItsTimeout() throws InterruptedException {
    offer(gated(1));
    awaitStarted();
    pools.drain(Duration.ofMillis(30));

    assertThat(pools.load().running()).isEqualTo(1);
  }

  /** Turns red when the drain swallows the interrupt: the next step would then block. */
  @Test
  void interruptEndsADrainAndStaysSet() throws InterruptedException {
    offer(gated(1));
    awaitStarted();
    Thread.currentThread().interrupt();
    pools.drain(Duration.ofHours(1));

    assertThat(Thread.interrupted()).isTrue();
  }

  /**
   * Turns red when running tasks are cancelled before the queue is emptied: their threads would
   * start waiting ones. The race needs many tasks to show. In the wrong order the test fails most
   * of the time, in the right order never.
   */
  @Test
  void noWaitingTaskStartsWhenPoolsAreClosed() throws InterruptedException {
    int threads = 8;
    int all = 4_000;
    WorkerPools full =
        SmallWorkerPools.with(
            new ExecutionSettings(
                threads,
                1,
                all,
                Duration.ofSeconds(1),
                Duration.ofSeconds(10),
                new SubmissionSettings(10, 0, 0),
                LIMITS));
    for (int i = 0; i < all; i++) {
      assertThat(full.offer(i < threads ? gated(i) : quick(i), submitter.ref()::tell)).isEmpty();
    }
    started.acquire(threads);

    full.close();

    int begun = 0;
    for (int i = 0; i < all; i++) {
      begun += awaitReply(GivenUp.class).started() ? 1 : 0;
    }
    assertThat(begun).isEqualTo(threads);
  }

  @Test
  void closedPoolsCancelTheirTasksAndRejectNewOnes() throws InterruptedException {
    fillCpuPool();
    pools.close();

    var replies = new ArrayList<Reply>();
    for (int i = 0; i < 3; i++) {
      replies.add(submitter.receiveMessage());
    }
    assertThat(replies)
        .containsExactlyInAnyOrder(
            new GivenUp(Orders.key(1), true),
            new GivenUp(Orders.key(2), false),
            new GivenUp(Orders.key(3), false));
    assertThat(pools.offer(quick(4), submitter.ref()::tell)).isEqualTo(Optional.of(closing(4)));
  }
}
