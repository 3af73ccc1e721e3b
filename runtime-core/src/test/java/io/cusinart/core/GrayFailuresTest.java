package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.NamedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.settings.NodeSettings;
import java.io.FileNotFoundException;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a thin client with five workers, of which one fails every task and one hangs. */
@Tag("cluster")
@Tag("slow")
@Timeout(240)
final class GrayFailuresTest {
  private static final Duration PATIENCE = Duration.ofSeconds(100);
  private static final Options CAREFUL = Options.DEFAULT.withRetryOfFailures().withHedging();

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private static Cusinart client;

  @RegisterExtension
  final LogRecorder log = new LogRecorder("io.cusinart.core.submission.TaskWarnings");

  /** Returns the name of its node. */
  record Work(String computationName, String failing, String hanging)
      implements DistributedComputation<Integer, String>, NamedComputation {
    @Override
    public String execute(Integer input, TaskContext task) throws Exception {
      String node = task.node().value();
      if (node.equals(failing)) {
        throw new FileNotFoundException("model");
      } else if (node.equals(hanging)) {
        new CountDownLatch(1).await();
      }
      return node;
    }
  }

  @BeforeAll
  static void startCluster() {
    NodeSettings defaults = NodeSettings.defaults();
    cluster =
        LocalCluster.start(
            5,
            defaults.withKernel(
                defaults.kernel().withExecution(defaults.kernel().execution().withCpuThreads(2))));
    client =
        Cusinart.connect(defaults.withSeeds(List.of(cluster.nodes().getFirst().self().address())));
    await()
        .atMost(PATIENCE)
        .until(() ->
            client.engine().mapAll(new Work("warm-up", "", ""), numbers(100)).stream()
                    .distinct()
                    .count()
                == 5);
  }

  @AfterAll
  static void stopCluster() {
    client.close();
    cluster.close();
  }

  private static String node(int index) {
    return cluster.nodes().get(index).self().id().value();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static List<String> runJob(Work work) {
    return client.engine().mapAll(work, numbers(1_000), CAREFUL);
  }

  @Test
  void aJobLosesNoInputAndBothWorkersAreNamedAndUsedAgainAfterTheirRepair() {
    var work = new Work("job", node(1), node(2));
    try (var outcomes = client.engine().stream(work, numbers(1_000), CAREFUL)) {
      var all = outcomes.toList();
      assertThat(all).hasSize(1_000).allMatch(InputOutcome::isCompleted);
      assertThat(
              all.stream()
                  .flatMap(each -> each.outcome().receipt().attempts().stream())
                  .filter(each -> each.node().value().equals(node(1)))
                  .count())
          .isLessThan(30);
    }

    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          assertThat(runJob(work)).hasSize(1_000);
          assertThat(log.lines())
              .anyMatch(line -> line.contains(node(1)) && line.endsWith("FileNotFoundException"))
              .anyMatch(line -> line.contains(node(2)) && line.endsWith("did not end in time"));
        });
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(runJob(new Work("job", "", ""))).contains(node(1), node(2)));
  }

  @Test
  void aFailingWorkerGetsFewBatchesOfTinyInputs() {
    try (var outcomes = client.engine().stream(new Work("tiny", node(1), ""), numbers(100_000))) {
      assertThat(outcomes.filter(each -> !each.isCompleted()).count()).isBetween(1L, 8_000L);
    }
  }

  @Test
  void aMapAllThatFailsForAMissingFileNamesTheNodeAndTheOption() {
    Options there = Options.DEFAULT.withTarget(Target.node(node(1)));
    assertThatThrownBy(
            () -> client.engine().mapAll(new Work("one", node(1), ""), numbers(1), there))
        .hasMessageContainingAll(node(1), "Options.withRetryOfFailures");
  }

  @Test
  void aFutureNamesTheDeadlineAndTheNode() {
    Options there =
        Options.DEFAULT.withTarget(Target.node(node(4))).withTimeout(Duration.ofMillis(300));
    var hang =
        (Callable<Integer> & Serializable)
            () -> {
              new CountDownLatch(1).await();
              return 0;
            };
    try (var executor = client.engine().asExecutorService(there)) {
      // On a busy machine, the deadline may pass before the task is sent.
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThatThrownBy(() -> executor.submit(hang).get())
                  .isInstanceOf(CancellationException.class)
                  .hasMessageContainingAll("DEADLINE", "Options.withTimeout", node(4)));
    }
  }
}
