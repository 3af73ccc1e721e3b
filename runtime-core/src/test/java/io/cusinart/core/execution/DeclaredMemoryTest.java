package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.declaring;
import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Outcome;
import io.cusinart.api.TaskContext;
import io.cusinart.core.FreeHeap;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Orders.Size;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real pools with tasks that declare memory but allocate none, and the load that they report. */
@Timeout(60)
final class DeclaredMemoryTest {

  private static final long LARGE = FreeHeap.halfOfTheLimit();

  private static Semaphore started = new Semaphore(0);
  private static Semaphore gate = new Semaphore(0);

  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final WorkerPools pools =
      SmallWorkerPools.of(2, new LaneSettings(Duration.ofSeconds(60), Duration.ofMinutes(1), 2));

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
    pools.close();
  }

  private void offer(Request.RunTask task) {
    assertThat(pools.offer(task, replies::add)).isEmpty();
  }

  private void assertReply(Class<? extends Reply> type, long task) throws InterruptedException {
    Reply reply = replies.take();
    assertThat(reply).isInstanceOf(type);
    assertThat(reply.key()).isEqualTo(Orders.key(task));
  }

  /**
   * Task 1 holds most of the free heap in the blocking pool, for which task 2 waits in the cpu
   * pool.
   */
  private void deferSecondTask() throws InterruptedException {
    deferSecondTask(LARGE, LARGE);
  }

  private void deferSecondTask(long firstBytes, long secondBytes) throws InterruptedException {
    offer(declaring(firstBytes, order(1).blocking().computing(new Gated())));
    started.acquire();
    offer(declaring(secondBytes, order(2).computing(new Size())));
    offer(order(3).computing(new Size()));
    assertReply(Reply.Completed.class, 3);
  }

  @Test
  void taskWaitsForMemoryOfTheOtherPoolWhileUndeclaredTasksPassIt() throws InterruptedException {
    deferSecondTask();
    LoadReport load = pools.metrics().read();
    assertThat(load.queued()).isOne();
    assertThat(load.running()).isOne();
    assertThat(load.completed()).isOne();
    assertThat(load.backlogNanos()).isEqualTo(Orders.PREDICTED_NANOS);

    gate.release();

    assertReply(Reply.Completed.class, 1);
    assertReply(Reply.Completed.class, 2);
  }

  @Test
  void taskThatWaitsForMemoryCanBeCancelled() throws InterruptedException {
    // Task 1 is small, so that task 4 fits beside it however much of the heap is in use.
    deferSecondTask(1, Runtime.getRuntime().maxMemory() - 1);

    pools.cancel(Orders.key(2));
    assertReply(Reply.GivenUp.class, 2);
    assertThat(pools.load().queued()).isZero();

    offer(declaring(1, order(4).computing(new Size())));
    assertReply(Reply.Completed.class, 4);
  }

  @Test
  void cancelledBodyReleasesItsMemory() throws InterruptedException {
    deferSecondTask();

    pools.cancel(Orders.key(1));

    assertReply(Reply.GivenUp.class, 1);
    assertReply(Reply.Completed.class, 2);
  }

  @Test
  void taskThatWaitsForMemoryIsReturnedByADrain() throws InterruptedException {
    deferSecondTask();

    pools.drain(Duration.ZERO);

    assertThat(replies.take()).isEqualTo(new Reply.GivenUp(Orders.key(2), false));
  }

  @Test
  void tasksThatWaitForMemoryCountTowardsTheQueueBound() throws InterruptedException {
    deferSecondTask();
    offer(declaring(LARGE, order(4).bundling(new Size(), List.of("a", "b"))));

    assertThat(pools.offer(order(5).computing(new Size()), replies::add)).isPresent();
  }

  @Test
  void taskThatNeedsMoreThanTheFreeHeapIsRejectedWithTheFigures() throws InterruptedException {
    offer(declaring(Runtime.getRuntime().maxMemory() - 1, order(1).computing(new Size())));

    var refused = (Reply.Refused) replies.take();

    assertThat(refused.reason()).isEqualTo(Outcome.Reason.NO_ELIGIBLE_NODE);
    assertThat(refused.detail())
        .matches("node a has \\d+ of \\d+ MiB of heap free but the task declares \\d+ MiB; .*-Xmx");
  }

  @Test
  void elementsThatWereRecalledDoNotCountAsCompleted() throws InterruptedException {
    offer(order(1).bundling(new Gated(), List.of("a", "b", "c")));
    started.acquire();
    pools.handleRequest(new Request.Recall(Orders.key(1)), replies::add);
    gate.release();

    while (!(replies.take() instanceof Reply.Finished)) {
      assertThat(pools.load().completed()).isLessThanOrEqualTo(1);
    }
    assertThat(pools.load().completed()).isOne();
  }

  @Test
  void loadReportOfAResultDoesNotCountItsTaskAsRunning() throws InterruptedException {
    offer(order(1).computing(new Size()));

    assertThat(((Reply.Completed) replies.take()).load())
        .extracting(LoadReport::running)
        .isEqualTo(0);
  }
}
