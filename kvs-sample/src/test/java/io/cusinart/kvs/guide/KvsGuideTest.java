package io.cusinart.kvs.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.kvs.BlockingKvsClient;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.kvs.KvsUpdate;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.KvsWatch;
import io.cusinart.kvs.store.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The code of the guide to the key-value store; its regions stand there word for word. */
@Tag("cluster")
@Timeout(120)
final class KvsGuideTest {

  @Test
  void programsUseTheStoreAsMap() {
    KvsSettings settings = KvsSettings.defaults().withPort(0);

    // tag::java
    try (LocalCluster cluster = Cusinart.local(1);
        KvsServer server = KvsServer.start(cluster.nodes().getFirst().services(), settings)) {
      ConcurrentMap<String, String> map = server.client().asMap();
      map.put("greeting", "hello");
      map.merge("greeting", ", world", String::concat);
      assertThat(map.get("greeting")).isEqualTo("hello, world");
    }
    // end::java
  }

  @Test
  void programsUseTheStoreByVersionsAndAsClients() {
    KvsSettings settings = KvsSettings.defaults().withPort(0);
    try (LocalCluster cluster = Cusinart.local(1);
        KvsServer server = KvsServer.start(cluster.nodes().getFirst().services(), settings)) {
      KvsClient client = server.client();
      ConcurrentMap<String, String> map = client.asMap();
      map.put("greeting", "hello");

      // tag::versions
      CompletionStage<KvsUpdate> changed =
          client
              .get(Bytes.of("greeting"))
              .thenCompose(found ->
                  client.compareAndSet(
                      Bytes.of("greeting"), found.orElseThrow().version(), Bytes.of("bye")));
      // end::versions

      assertThat(changed.toCompletableFuture().join().done()).isTrue();
      useFromAnotherProgram(cluster.nodes().getFirst().self().address());
      assertThat(map).containsEntry("visits", "1");
      watchFromAnotherProgram(cluster.nodes().getFirst().self().address());
    }
  }

  private static void useFromAnotherProgram(String address) {
    try (KvsClient client = KvsClient.connect(address)) { // such as "127.0.0.1:16379"
      BlockingKvsClient store = client.blocking();
      boolean isNew = store.put(Bytes.of("session"), Bytes.of("ada")).created();
      long visits = store.increment(Bytes.of("visits"), 1);
      assertThat(isNew).isTrue();
      assertThat(visits).isOne();
    }
  }

  private static void watchFromAnotherProgram(String address) {
    var heard = new CopyOnWriteArrayList<Optional<KvsValue>>();
    try (KvsClient client = KvsClient.connect(address);
        KvsWatch _ = client.watch(Bytes.of("session"), heard::add)) {
      BlockingKvsClient store = client.blocking();
      Awaitility.await("the value")
          .atMost(Duration.ofSeconds(60))
          .until(() -> heard.stream().anyMatch(Optional::isPresent));
      assertThat(store.expire(Bytes.of("session"), Duration.ofMillis(50))).isTrue();
      Awaitility.await("the expiry")
          .atMost(Duration.ofSeconds(60))
          .until(() -> heard.getLast().isEmpty());
    }
  }
}
