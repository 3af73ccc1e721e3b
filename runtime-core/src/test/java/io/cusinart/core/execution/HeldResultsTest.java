package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.ResultStore;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker with one thread, whose writes reach a second worker only when the test says so. */
@Tag("cluster")
@Timeout(60)
final class HeldResultsTest {

  private static final class Replica implements StateSession.LocalReplica {
    final CompletableFuture<Void> replicated = new CompletableFuture<>();
    final Semaphore requests = new Semaphore(0);

    @Override
    public StateToken writes() {
      return StateToken.NONE;
    }

    @Override
    public CompletableFuture<Void> catchUp(StateToken token) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> replicate() {
      requests.release();
      return replicated;
    }

    @Override
    public CompletableFuture<Void> whenReplicated() {
      return replicated;
    }

    @Override
    public void awaitHeldCalls() {}
  }

  /** Uses the state, and returns a text of a length, or throws if that is negative. */
  record Write(int length) implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) {
      BodyThreads.beforeStateCall();
      return "x".repeat(length);
    }
  }

  private final Replica replica = new Replica();
  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final WorkerPools pools = createPools(replica);

  private static WorkerPools createPools(Replica replica) {
    var session = new StateSession();
    var _ = session.attach(replica);
    return new WorkerPools(
        new WorkerPools.NodeContext(
            new NodeId("a"),
            7,
            Orders.CODEC,
            () -> {
              throw new IllegalStateException("these bodies submit nothing");
            },
            _ -> session,
            () -> TaskScopes.NONE),
        SmallWorkerPools.settings(
            100, new LaneSettings(Duration.ofSeconds(60), Duration.ofSeconds(60), 2)));
  }

  @AfterEach
  void close() {
    replica.replicated.complete(null);
    pools.close();
  }

  private void run(Request request) {
    pools.handleRequest(request, replies::add);
  }

  /** Shows that the only thread has ended the earlier task, and that this has sent nothing. */
  private void assertThatAnotherTaskRepliesFirst() throws InterruptedException {
    replica.requests.acquire();
    run(Orders.order(2).computing(new Orders.Size()));
    assertThat(replies.take().key()).isEqualTo(Orders.key(2));
  }

  @Test
  void resultWaitsForTheSecondWorkerWithoutItsThreadAndIsNotReportedAsMissing()
      throws InterruptedException {
    run(Orders.order(1).computing(new Write(1)));
    assertThatAnotherTaskRepliesFirst();
    run(new Request.StatusQuery(List.of(Orders.key(1))));
    assertThat(replies).isEmpty();

    replica.replicated.complete(null);

    assertThat(replies.take()).isInstanceOf(Reply.Completed.class);
    await().until(() -> pools.attemptCount() == 0);
  }

  @Test
  void exceptionWaitsToo() throws InterruptedException {
    run(Orders.order(1).computing(new Write(-1)));
    assertThatAnotherTaskRepliesFirst();

    replica.replicated.complete(null);

    assertThat(replies.take()).isInstanceOf(Reply.Threw.class);
  }

  @Test
  void batchAsksOnceAndItsResultsKeepTheirOrder() throws InterruptedException {
    run(Orders.order(1).bundling(new Write(10_000), Collections.nCopies(20, "")));
    assertThatAnotherTaskRepliesFirst();
    assertThat(replica.requests.availablePermits()).isZero();

    replica.replicated.complete(null);

    var results = new ArrayList<Reply.Results>();
    replies.forEach(each ->
        results.add(
            each instanceof Reply.Partial partial
                ? partial.results()
                : ((Reply.Finished) each).results()));
    assertThat(results).hasSizeGreaterThan(1);
    int next = 0;
    for (Reply.Results each : results) {
      assertThat(each.first()).isEqualTo(next);
      next += each.count();
    }
    assertThat(next).isEqualTo(20);
  }

  @Test
  void batchWithLargeResultsPausesInsteadOfFillingTheHeap() throws InterruptedException {
    run(Orders.order(1).bundling(new Write(50_000), Collections.nCopies(100, "")));
    replica.requests.acquire();
    assertThat(pools.load().running()).isOne();
    assertThat(replies).isEmpty();

    replica.replicated.complete(null);

    await().until(() -> replies.stream().anyMatch(Reply.Finished.class::isInstance));
  }

  @Test
  void resultIsStoredOnlyAfterTheWritesOfItsTask() throws InterruptedException {
    var stored = new LinkedBlockingQueue<String>();
    var store =
        new ResultStore() {
          @Override
          public CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration time) {
            stored.add(key);
            return CompletableFuture.completedStage(result);
          }

          @Override
          public CompletionStage<Optional<byte[]>> find(String key) {
            return CompletableFuture.completedStage(Optional.empty());
          }
        };
    try (LocalCluster cluster = Cusinart.local(1)) {
      KernelServices node = cluster.nodes().getFirst().services();
      var _ = node.provide(ResultStore.class, store);
      var _ = node.service(StateSession.class).attach(replica);
      Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("key"));

      var task = cluster.engine().submit(new Write(1), "", once);
      replica.requests.acquire();
      assertThat(stored).isEmpty();
      replica.replicated.complete(null);

      assertThat(task.join()).isEqualTo("x");
      assertThat(stored).containsExactly("key");
    }
  }
}
