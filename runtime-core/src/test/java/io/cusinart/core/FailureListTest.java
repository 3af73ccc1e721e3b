package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.core.internal.spawned.UnansweredCalls;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.debug.FailedTask;
import io.cusinart.core.operator.debug.FailurePage;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.faults.WorkerFailures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the failures that a worker lists for {@code cusinart replay} and the dashboard. */
@Tag("cluster")
@Timeout(180)
final class FailureListTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static volatile CompletableFuture<Boolean> release = new CompletableFuture<>();

  private final LocalCluster cluster = LocalCluster.start(1, NodeSettings.defaults());
  private final Cusinart node = cluster.nodes().getFirst();

  record Order(int number) {}

  record Check() implements DistributedComputation<Order, Object> {
    @Override
    public Object execute(Order order, TaskContext task) {
      if (order.number() == 1_500 || order.number() == 1_501) {
        throw new IllegalStateException("bad");
      }
      return order.number() == 1_502 ? Thread.currentThread() : order;
    }
  }

  record Stuck() {
    @Override
    public String toString() {
      return release.join().toString();
    }
  }

  static final class Account {
    private int balance;

    int withdraw() {
      if (balance == 0) {
        throw new IllegalStateException("overdrawn");
      }
      return --balance;
    }

    boolean hold() {
      return release.join();
    }
  }

  @AfterEach
  void stopCluster() {
    release.complete(true);
    release = new CompletableFuture<>();
    cluster.close();
  }

  private <R> R ask(String service, String verb, Object parameters, Class<R> type) {
    try (var worker = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
      String reply = worker.query(service, verb, CommandJson.write(parameters), PATIENCE);
      return CommandJson.read(reply, type);
    }
  }

  private List<FailedTask> failuresOf(@Nullable String job) {
    var query = new FailurePage.Query(null, 0, job, 0);
    return ask(ReplayCommands.SERVICE, ReplayCommands.PAGE, query, FailurePage.class).failures();
  }

  private void checkOrders() {
    List<Order> orders = IntStream.range(0, 2_000).mapToObj(Order::new).toList();
    try (var outcomes = node.engine().stream(new Check(), orders, JobOptions.named("orders"))) {
      assertThat(outcomes.filter(each -> !each.isCompleted())).hasSize(3);
    }
  }

  @Test
  void eachFailedInputIsListedAndCountedOnceUnderTheIdOfItsJob() {
    checkOrders();
    checkOrders();
    await().atMost(PATIENCE).until(() -> failuresOf(null).size() == 6);

    assertThat(failuresOf(failuresOf(null).getFirst().input().jobId()))
        .allMatch(each -> each.input().job().equals("orders"))
        .extracting(it -> it.input().name(), it -> it.input().text(), FailedTask::unreplayable)
        .containsExactlyInAnyOrder(
            tuple("input 1500", "Order[number=1500]", false),
            tuple("input 1501", "Order[number=1501]", false),
            tuple("input 1502", "Order[number=1502]", true));
    assertThat(ask(WorkerFailures.SERVICE, "list", Map.of(), WorkerFailures[].class))
        .extracting(WorkerFailures::failed)
        .containsExactly(6L);
  }

  @Test
  void anInputWhoseTextNeverComesFailsWithItsOwnException() {
    DistributedComputation<Stuck, Integer> failing =
        (_, _) -> {
          throw new IllegalStateException("bad");
        };

    assertThatThrownBy(node.engine().submit(failing, new Stuck())::join)
        .isInstanceOf(RuntimeFailure.ComputationFailed.class);
    assertThat(failuresOf(null).getFirst().input().text()).matches("\\(not shown: \\d+ bytes\\)");
  }

  @Test
  void theFailedCallOfAnActorIsListedWithoutAReplay() {
    try (ActorHandle<Account> account = node.engine().spawn(_ -> new Account())) {
      assertThatThrownBy(() -> account.call(Account::withdraw)).hasMessageContaining("overdrawn");
    }

    assertThat(failuresOf(null))
        .extracting(
            it -> it.summary().computation(),
            it -> it.summary().failure(),
            FailedTask::unreplayable)
        .containsExactly(
            tuple(
                "calls of the actor Account", "java.lang.IllegalStateException: overdrawn", true));
  }

  @Test
  void theCallsThatWaitOnTheirCallersNodeAreCounted() {
    try (ActorHandle<Account> account = node.engine().spawn(_ -> new Account())) {
      IntStream.range(0, 7).forEach(_ -> account.ask(Account::hold));
      UnansweredCalls[] counted =
          ask(UnansweredCalls.SERVICE, "list", Map.of(), UnansweredCalls[].class);
      release.complete(true);

      assertThat(counted[0].groups())
          .containsExactly(new UnansweredCalls.Group(node.self().id().value(), "Account", 7));
    }
  }
}
