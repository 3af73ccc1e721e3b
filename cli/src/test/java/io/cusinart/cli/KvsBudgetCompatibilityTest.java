package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the key-value store of a node of commit a5481d3d with a heap of 96 MiB, whose memory budget
 * accepted eight of twelve large values.
 */
@Tag("cluster")
@Timeout(120)
final class KvsBudgetCompatibilityTest {

  @Test
  void nodeWithMoreMemoryHasTheAcceptedKeysAndNotTheRefusedOnes(@TempDir Path directory)
      throws IOException {
    ReleasedFiles.unpack("store-a5481d3d", directory);
    var expected = new HashMap<>(Map.of("greeting", "hello"));
    for (int i = 0; i < 8; i++) {
      String key = "{full}" + i;
      expected.put(key, key + ".".repeat(400_000 - key.length()));
    }
    NodeSettings settings =
        NodeSettings.defaults().withCluster("sample").withName("ada").withPort(0);

    try (var node = Cusinart.start(settings.withData(directory.resolve("data").toString()))) {
      KvsClient store =
          KvsServer.start(node.services(), KvsSettings.defaults().withPort(0)).client();
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> store.asMap().size() > 0);

      assertThat(store.asMap().keySet()).containsExactlyInAnyOrderElementsOf(expected.keySet());
      assertThat(expected.keySet())
          .allMatch(key -> Objects.equals(expected.get(key), store.asMap().get(key)));
    }
  }
}
