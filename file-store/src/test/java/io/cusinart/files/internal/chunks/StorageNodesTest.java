package io.cusinart.files.internal.chunks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.files.internal.chunks.StorageNodes.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class StorageNodesTest {

  private static final StorageReport REPORT =
      new StorageReport(1L << 40, 0, 1 << 20, 5_000, false, StorageReport.Findings.NONE);

  @Test
  void oneCopyIsEnoughOnlyIfTheOtherWorkerIsKnownToHaveNoStore() {
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    try (var a = Cusinart.start(settings.withName("a"));
        var b = Cusinart.start(settings.withName("b").withSeeds(List.of(a.self().address())))) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              !a.services().membership().now().trustedOthers().isEmpty()
                  && !b.services().membership().now().trustedOthers().isEmpty());
      var late =
          b.services()
              .peers()
              .register(
                  StorageNodes.PROTOCOL,
                  (_, _) ->
                      CompletableFuture.<Exchange>failedStage(
                          new RuntimeFailure.Indeterminate("the reply is late")));

      try (var nodes = new StorageNodes(a.services(), () -> Optional.of(REPORT))) {
        assertThat(nodes.requiredCopies()).isEqualTo(2);

        late.close();
        // A call that is sent while the stream closes is indeterminate too.
        Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(() -> {
              nodes.exchange().toCompletableFuture().join();
              assertThat(nodes.requiredCopies()).isEqualTo(1);
            });

        try (var other = new StorageNodes(b.services(), () -> Optional.of(REPORT))) {
          other.exchange().toCompletableFuture().join();
          assertThat(nodes.requiredCopies()).isEqualTo(2);
        }
      }
    }
  }
}
