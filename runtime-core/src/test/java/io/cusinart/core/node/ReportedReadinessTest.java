package io.cusinart.core.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.health.HealthReport;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The readiness for which a submitter waits before it risks a suspected task on another worker. */
@Tag("cluster")
final class ReportedReadinessTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static HealthReport check(RunningNode client, RunningNode worker) {
    HealthProtocol protocol = client.services().diagnostics().healthProtocol();
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(
            () -> requireNonNull(Stages.join(protocol.check(worker.self(), TIMEOUT)).self()),
            _ -> true);
  }

  @Test
  void workerIsNotReadyUntilItsServicesHaveStarted() {
    var started = new CompletableFuture<Void>();
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    try (var worker =
            RunningNode.start(
                settings.withName("worker"), Extensions.NONE.withReadyAfter(started));
        var client =
            RunningNode.connectAs(
                settings.withName("client").withSeeds(List.of(worker.self().address())))) {
      await()
          .atMost(TIMEOUT)
          .until(() -> worker.services().diagnostics().healthReports().own().ready());
      assertThat(check(client, worker).ready()).isFalse();

      started.complete(null);
      await().atMost(TIMEOUT).until(() -> check(client, worker).ready());
    }
  }
}
