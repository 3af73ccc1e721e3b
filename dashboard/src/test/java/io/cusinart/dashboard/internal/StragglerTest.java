package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One input of a job waits in the middle of a batch, on a real worker. */
@Tag("cluster")
@Timeout(180)
final class StragglerTest {
  private static final String JOB = "prices # \"<b>\"";
  private static final CompletableFuture<String> WAITING = new CompletableFuture<>();
  private static final CompletableFuture<Boolean> GATE = new CompletableFuture<>();

  record Price() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext task) {
      if (input == 3_217) {
        WAITING.complete(task.id().toString());
        var _ = Stages.join(GATE);
      }
      return task.id().toString();
    }
  }

  private static NodeSettings settings(String name) {
    return NodeSettings.defaults().withName(name).withPort(0);
  }

  private static List<String> runJob(String seed) {
    try (var client = Cusinart.connect(settings("program").withSeeds(List.of(seed)))) {
      List<Integer> inputs = IntStream.range(0, 5_000).boxed().toList();
      return client.engine().mapAll(new Price(), inputs, JobOptions.named(JOB));
    }
  }

  private static Dashboard dashboardOf(Cusinart worker) {
    return Dashboard.start(
        new DashboardSettings("127.0.0.1", 0, List.of()),
        "127.0.0.1",
        Optional.empty(),
        AllowedAccounts.own(),
        () -> List.of(worker.self().address()));
  }

  private static JsonNode get(Dashboard dashboard, String path) throws IOException {
    try (InputStream in = URI.create(dashboard.url() + path).toURL().openStream()) {
      return new ObjectMapper().readTree(in);
    }
  }

  private static void awaitBar(Dashboard dashboard, String task, String state) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(get(dashboard, "api/task?id=" + task).path("bars"))
                .anySatisfy(bar -> {
                  assertThat(bar.path("state").asText()).isEqualTo(state);
                  assertThat(bar.at("/input/task").asText()).isEqualTo(task);
                  assertThat(bar.at("/input/job").asText()).isEqualTo(JOB);
                  assertThat(bar.at("/input/input").asText()).isEqualTo("input 3217");
                }));
  }

  private static void awaitAsSlowestInput(Dashboard dashboard, String task) throws IOException {
    String job = get(dashboard, "api/task?id=" + task).at("/input/jobId").asText();
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          JsonNode slowest = get(dashboard, "api/job?id=" + job).at("/slowest/0");
          assertThat(slowest.path("input").asText()).isEqualTo("input 3217");
          assertThat(slowest.path("running").asBoolean()).isTrue();
        });
  }

  @Test
  void theStragglerIsNamedWhileItRunsAndAfterItsProgramHasExited() throws IOException {
    try (var worker = Cusinart.start(settings("worker"))) {
      CompletableFuture<List<String>> ids =
          CompletableFuture.supplyAsync(
              () -> runJob(worker.self().address()), Thread::startVirtualThread);
      try (var dashboard = dashboardOf(worker)) {
        String task = Stages.join(WAITING);
        awaitBar(dashboard, task, "running");
        awaitAsSlowestInput(dashboard, task);
        GATE.complete(true);
        String recalled = Stages.join(ids).get(3_219);
        awaitBar(dashboard, task, "completed");

        assertThat(get(dashboard, "api/task?id=" + recalled).at("/input/input").asText())
            .isEqualTo("input 3219");
      } finally {
        GATE.complete(true);
      }
      // These dashboards have not polled before the request.
      try (var dashboard = dashboardOf(worker)) {
        JsonNode input = get(dashboard, "api/task?id=" + Stages.join(WAITING)).at("/bars/0/input");
        assertThat(get(dashboard, "api/job?id=" + input.path("jobId").asText()).path("slowest"))
            .anySatisfy(each -> assertThat(each.path("input").asText()).isEqualTo("input 3217"));
      }
      try (var dashboard = dashboardOf(worker)) {
        assertThat(get(dashboard, "api/trace").path("traceEvents"))
            .anySatisfy(event -> {
              assertThat(event.path("name").asText()).isEqualTo(JOB);
              assertThat(event.at("/args/input").asText()).isEqualTo("input 3217");
            });
      }
    }
  }
}
