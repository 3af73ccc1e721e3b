package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.TaskContext;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.faults.WorkerFailures;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reports about a worker that a thin client avoids. */
@Tag("cluster")
@Tag("slow")
final class AvoidedWorkerReportTest {

  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String GAUGE = "cusinart_executor_avoided{reason=\"fails\"} ";

  // The tasks run in this JVM.
  private static final AtomicBoolean BROKEN = new AtomicBoolean(true);
  private static final AtomicLong THROWN = new AtomicLong();

  private record Read() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws IOException {
      if (BROKEN.get() && task.node().value().equals("local-2")) {
        THROWN.incrementAndGet();
        throw new IOException("a customer's name");
      }
      return input;
    }
  }

  @Test
  void statusAndMetricsNameTheWorkerUntilItIsRepaired() throws IOException {
    try (var cluster = LocalCluster.start(2, NodeSettings.defaults().withHttpPort(0));
        var client = Cusinart.connect(cluster.nodes().getFirst().self().address());
        var operator =
            OperatorClient.of(
                cluster.nodes().getFirst().self().address(), NodeSettings.defaults())) {
      List<HealthIssue> issues =
          await()
              .atMost(PATIENCE)
              .until(() -> issuesAfterAJob(client, operator), all -> !all.isEmpty());

      assertThat(issues).hasSize(1).noneMatch(HealthIssue::blocking);
      assertThat(issues.getFirst().text())
          .contains("Read", "java.io.IOException", client.self().id().value())
          .doesNotContain("customer");
      assertThat(scrape(cluster.nodes().getFirst())).contains(GAUGE + "0");
      assertThat(scrape(cluster.nodes().getLast())).contains(GAUGE + "1");

      BROKEN.set(false);
      await().atMost(PATIENCE).until(() -> issuesAfterAJob(client, operator), List::isEmpty);

      assertThat(scrape(cluster.nodes().getLast())).contains(GAUGE + "0");
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(failuresOf(operator))
                  .containsExactly(
                      new WorkerFailures("local-1", 0, List.of()),
                      new WorkerFailures("local-2", THROWN.get(), List.of())));
    }
  }

  private static List<HealthIssue> issuesAfterAJob(Cusinart client, OperatorClient operator) {
    List<Integer> inputs = IntStream.range(0, 100).boxed().toList();
    try (var outcomes = client.engine().stream(new Read(), inputs, JobOptions.DEFAULT)) {
      assertThat(outcomes).hasSameSizeAs(inputs);
    }
    return operator.status().nodes().stream()
        .flatMap(each -> each.reasons().stream())
        .filter(each -> each.check().equals("avoided"))
        .toList();
  }

  private static WorkerFailures[] failuresOf(OperatorClient operator) {
    String reply = operator.query(WorkerFailures.SERVICE, "list", "{}", Duration.ofSeconds(10));
    return CommandJson.read(reply, WorkerFailures[].class);
  }

  private static String scrape(Cusinart node) throws IOException {
    var page = URI.create("http://127.0.0.1:" + node.probes().orElseThrow().getPort() + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
