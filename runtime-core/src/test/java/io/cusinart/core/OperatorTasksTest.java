package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.RunningTaskSummary;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.Explained;
import io.cusinart.core.operator.OperatorReply.Tasks;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.PendingTaskSummary;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the operator's view of tasks, from the client that submitted them and from the worker that
 * runs them.
 */
@Tag("cluster")
@Timeout(90)
@Tag("client")
final class OperatorTasksTest {

  private static Cusinart worker;
  private static Cusinart client;
  private static OperatorClient workerClient;
  private static OperatorClient clientClient;

  private static CountDownLatch started = new CountDownLatch(1);
  private static CountDownLatch gate = new CountDownLatch(1);

  /** Reports its progress and waits for the gate. */
  record Held() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext context) throws InterruptedException {
      context.progress(0.4, "parsing");
      started.countDown();
      gate.await();
      return input;
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  @BeforeAll
  static void start() {
    worker = Cusinart.start(NodeSettings.defaults().withName("worker"));
    client =
        Cusinart.connect(
            NodeSettings.defaults().withName("client").withSeeds(List.of(worker.self().address())));
    workerClient = OperatorClient.of(worker.self().address(), NodeSettings.defaults());
    clientClient = OperatorClient.of(client.self().address(), NodeSettings.defaults());
  }

  @BeforeEach
  void closeTheGate() {
    started = new CountDownLatch(1);
    gate = new CountDownLatch(1);
  }

  @AfterAll
  static void stop() {
    clientClient.close();
    workerClient.close();
    client.close();
    worker.close();
  }

  @Test
  void taskIsListedByItsSubmitterAndByItsExecutor() throws InterruptedException {
    TaskHandle<Integer> handle = client.engine().submit(new Held(), 1, Options.DEFAULT);
    started.await();
    await("its progress").until(() -> !clientClient.tasks().out().getFirst().progress().isEmpty());

    Tasks submitted = clientClient.tasks();
    assertThat(submitted.node()).isEqualTo(client.self().id().value());
    assertThat(submitted.outTotal()).isEqualTo(1);
    assertThat(submitted.hereTotal()).isZero();
    PendingTaskSummary out = submitted.out().getFirst();
    assertThat(out)
        .isEqualTo(
            new PendingTaskSummary(
                handle.id().toString(),
                Held.class.getName(),
                "running",
                "worker",
                out.ageMillis(),
                1,
                1,
                "40 % parsing"));
    Tasks running = workerClient.tasks();
    assertThat(running.outTotal()).isZero();
    RunningTaskSummary here = running.here().getFirst();
    assertThat(here)
        .isEqualTo(
            new RunningTaskSummary(
                handle.id().toString(), 1, "running", "blocking", here.ageMillis(), 1));

    gate.countDown();
    handle.join();
    await("nothing is out").until(() -> clientClient.tasks().outTotal() == 0);
    await("nothing is here").until(() -> workerClient.tasks().hereTotal() == 0);
  }

  /** Fails if only the submitter of a task can explain it. */
  @Test
  void anyMemberExplainsARunningOrFinishedTaskOfAClient() throws InterruptedException {
    TaskHandle<Integer> handle = client.engine().submit(new Held(), 1, Options.DEFAULT);
    started.await();

    Explained live = workerClient.why(handle.id());
    assertThat(live.submitter()).isEqualTo(client.self().id().value());
    assertThat(live.state()).isEqualTo("running");
    assertThat(live.text()).contains("attempt 1 -> worker", "attempt 1 on worker: open");

    gate.countDown();
    handle.join();
    await("its end").until(() -> workerClient.why(handle.id()).state().equals("completed"));
    assertThat(clientClient.why(handle.id()).text()).contains("attempt 1 on worker: completed");
  }

  @Test
  void rejectedTaskThatWasNeverSentIsExplained() {
    Options nowhere = Options.DEFAULT.withTarget(Target.node("nobody"));
    TaskHandle<Integer> handle = client.engine().submit(new Held(), 1, nowhere);

    assertThat(clientClient.why(handle.id()).state()).isEqualTo("rejected");
  }

  @Test
  void unknownTaskIsReportedWithTheReason() {
    TaskId never = new TaskId(client.self().incarnation(), 1L << 40);

    assertThat(workerClient.why(never).state()).isEmpty();
    assertThat(workerClient.why(never).text())
        .contains("its submitter %s has no record of it".formatted(client.self().id()));
    assertThat(workerClient.why(new TaskId(77, 1)).text()).contains("[4d] is no longer a member");
  }
}
