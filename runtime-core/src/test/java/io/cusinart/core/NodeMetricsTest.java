package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The page {@code /metrics} of a real node. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class NodeMetricsTest {

  private static final DistributedComputation<Integer, Integer> INVERSE = (n, _) -> 1 / n;

  private final LocalCluster cluster =
      LocalCluster.start(1, NodeSettings.defaults().withHttpPort(0));
  private final Cusinart node = cluster.nodes().getFirst();

  @AfterAll
  void close() {
    cluster.close();
  }

  private List<String> scrape() throws IOException {
    var page = URI.create("http://127.0.0.1:" + node.probes().orElseThrow().getPort() + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  void everyInputOfAMapCountsAsACompletedTask() throws IOException {
    var results = new SummingSubscriber();
    node.engine().map(INVERSE, IntStream.rangeClosed(1, 5_000).boxed().toList()).subscribe(results);
    results.sum().join();

    assertThat(scrape())
        .contains(
            "cusinart_tasks_total{outcome=\"completed\"} 5000.0",
            "cusinart_executor_tasks_total{outcome=\"completed\"} 5000.0");
  }

  @Test
  void retriedTaskFailsOnceForItsSubmitterAndThreeTimesOnItsWorker() throws IOException {
    var _ =
        node.engine()
            .submit(INVERSE, 0, Options.DEFAULT.withRetryOfFailures())
            .outcome()
            .toCompletableFuture()
            .join();

    assertThat(scrape())
        .contains(
            "cusinart_tasks_total{outcome=\"failed\"} 1.0",
            "cusinart_task_seconds_count{outcome=\"failed\"} 1",
            "cusinart_executor_tasks_total{outcome=\"failed\"} 3.0",
            "cusinart_attempts_repeated_total 2.0",
            "cusinart_attempts_lost_total 0.0");
  }

  @Test
  void blockedTaskCountsAsRunningUntilItIsCancelled() throws IOException {
    var gate = TaskGate.create();
    var task = node.engine().submit(gate.heldTask(), 1, Options.DEFAULT);
    gate.awaitStarted(1);
    assertThat(scrape()).contains("cusinart_executor_running{pool=\"blocking\"} 1.0");

    task.cancel();
    var _ = task.outcome().toCompletableFuture().join();

    assertThat(scrape()).contains("cusinart_tasks_total{outcome=\"cancelled\"} 1.0");
  }

  @Test
  void metricsAndStatusShowTheConfiguredNumberOfWorkers() throws IOException {
    assertThat(scrape())
        .contains("cusinart_workers{state=\"up\"} 1.0", "cusinart_workers_expected 1.0");
    try (var client = OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
      assertThat(client.status().expectedWorkers()).isEqualTo(1);
    }
  }
}
