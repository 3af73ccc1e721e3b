package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class KvsConnectTest {

  @Test
  void clientsOfOneNodeOpenAndCloseIndependentlyOnceTheStoreRuns() {
    try (LocalCluster cluster = Cusinart.local(1);
        var node = Cusinart.connect(cluster.nodes().getFirst().self().address())) {
      assertThatThrownBy(() -> node.services().service(KvsClient.class))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("--service kvs");
      KvsClient ofServer = cluster.service(KvsClient.class);
      assertThat(KvsClient.connect(cluster.nodes().getFirst().services())).isSameAs(ofServer);

      KvsClient first = KvsClient.connect(node.services());
      try (var second = KvsClient.connect(node.services())) {
        first.close();
        first.close();
        second.asMap().put("key", "value");
      }
      assertThatThrownBy(() -> first.asMap().put("key", "other")).hasMessageContaining("closed");

      KvsClient shared = node.services().service(KvsClient.class);
      shared.close();
      KvsClient.connect(node.services()).close();
      assertThat(shared.asMap()).containsEntry("key", "value");
    }
  }

  @Test
  void storeIsUnavailableWhileAWorkerThatMayRunItIsBusy() {
    var busy = new RuntimeFailure.Unavailable("too many requests", Duration.ZERO);
    try (LocalCluster cluster = Cusinart.local(2);
        var _ =
            cluster
                .nodes()
                .getFirst()
                .services()
                .peers()
                .register(
                    StoreDescription.PROTOCOL, (_, _) -> CompletableFuture.failedStage(busy));
        var node = Cusinart.connect(cluster.nodes().getFirst().self().address())) {
      assertThatThrownBy(() -> node.services().service(KvsClient.class))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContainingAll("too many requests", "try again");
    }
  }
}
