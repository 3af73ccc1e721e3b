package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.core.settings.NodeSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the storage of services on a running node. */
@Tag("cluster")
@Timeout(60)
final class ServiceStoragesTest {

  private static Storage storage(Cusinart node) {
    return node.services().storage("test").orElseThrow();
  }

  /** Turns red when a node closes its data directory without its logs. */
  @Test
  void logsOfAServiceSurviveARestartOfItsNode(@TempDir Path folder) throws Exception {
    NodeSettings settings = NodeSettings.defaults().withData(folder.toString());
    try (Cusinart node = Cusinart.start(settings)) {
      AppendLog log = storage(node).log("one");
      var _ = log.append("entry".getBytes(StandardCharsets.UTF_8));
      var done = new CompletableFuture<Boolean>();
      log.sync(failure -> done.complete(failure.isEmpty()));
      assertThat(done.get(10, TimeUnit.SECONDS)).isTrue();
      assertThat(storage(node)).isSameAs(storage(node));
    }
    try (Cusinart node = Cusinart.start(settings)) {
      assertThat(storage(node).log("one").read(1, 1))
          .containsExactly("entry".getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void nodeWithoutADataDirectoryHasNoStorage() {
    try (Cusinart node = Cusinart.start(NodeSettings.defaults())) {
      assertThat(node.services().storage("test")).isEmpty();
    }
  }
}
