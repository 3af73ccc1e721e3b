package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IndependenceHeader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RecalledBatchTest {

  private static final CountDownLatch BLOCKED = new CountDownLatch(1);

  record Waits() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) throws InterruptedException {
      new CountDownLatch(1).await();
      return input;
    }
  }

  record Reports() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) throws InterruptedException {
      task.progress(0.5, input);
      if (input.equals("slow")) {
        BLOCKED.countDown();
        new CountDownLatch(1).await();
      }
      return input;
    }
  }

  private final LinkedBlockingQueue<Reply> replies = new LinkedBlockingQueue<>();

  private TaskAttempt attemptOf(Request.RunTask batch) {
    var load = new LoadReport(7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, null);
    var context =
        new AttemptContext(
            new NodeId("a"),
            Orders.CODEC,
            () -> {
              throw new IllegalStateException("these bodies submit nothing");
            },
            new LoadSampler(() -> load, () -> 0),
            () -> 0,
            () -> -1);
    return new TaskAttempt(batch, replies::add, context, (_, _) -> {});
  }

  @Test
  void aBlockingBatchReturnsTheElementsBehindOneThatWaitsWithoutBeingAsked()
      throws InterruptedException {
    Request.RunTask plain = Orders.order(1).bundling(new Waits(), List.of("a", "b", "c"));
    var batch =
        new Request.RunTask(
            plain.key(),
            plain.remainingNanos(),
            0,
            true,
            plain.priority(),
            plain.computation(),
            plain.input(),
            plain.elements(),
            0,
            Origin.NONE.withHeaders(IndependenceHeader.addTo(Map.of())));
    TaskAttempt attempt = attemptOf(batch);
    Thread body = Thread.startVirtualThread(attempt);
    try {
      assertThat(replies.take()).isEqualTo(new Reply.Recalled(batch.key(), 1));
    } finally {
      attempt.cancel();
      body.join();
    }
  }

  @Test
  void resultsAreHeldUntilTheOutputIsPrintedWhileTheirThreadGoesOn() {
    TaskAttempt attempt = attemptOf(Orders.order(1).bundling(new Reports(), List.of("a", "b")));
    var printed = new CompletableFuture<Void>();
    attempt.replies.holdUntil(printed);

    attempt.run();
    assertThat(replies).isEmpty();
    printed.complete(null);

    assertThat(replies).last().isInstanceOf(Reply.Finished.class);
  }

  @Test
  void theEarlierResultsAndTheProgressOfASlowElementAreSent() throws InterruptedException {
    Request.RunTask batch = Orders.order(1).bundling(new Reports(), List.of("a", "b", "slow", "d"));
    TaskAttempt attempt = attemptOf(batch);
    Thread body = Thread.startVirtualThread(attempt);
    try {
      BLOCKED.await();

      attempt.recall();

      assertThat(replies.take()).isEqualTo(new Reply.Recalled(batch.key(), 3));
      assertThat(replies.take())
          .isInstanceOfSatisfying(
              Reply.Partial.class, partial -> assertThat(partial.results().count()).isEqualTo(2));
      assertThat(replies.take()).isEqualTo(new Reply.Reported(batch.key(), 0.5, "slow"));
    } finally {
      attempt.cancel();
      body.join();
    }
  }
}
