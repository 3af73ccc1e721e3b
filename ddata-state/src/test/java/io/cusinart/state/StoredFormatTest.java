package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens data written by the first version with durable state: one of three nodes, with names of all
 * kinds. The file never changes; later formats get their own files.
 */
@Tag("cluster")
@Timeout(60)
final class StoredFormatTest {

  @TempDir private Path folder;

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @BeforeEach
  void copy() throws IOException {
    Path state = folder.resolve("parts/state");
    Files.createDirectories(state.resolve("journal"));
    Files.writeString(
        folder.resolve("node.id"), "format = 1\ncluster = cusinart\nnode = node-1\nstarts = 1\n");
    Files.writeString(state.resolve("replica"), "format = 1\nid = 2558a4980cfc74d6\nruns = 1\n");
    try (InputStream packed =
        new GZIPInputStream(
            Objects.requireNonNull(
                getClass().getResourceAsStream("/compatibility/journal-format-1.gz")))) {
      Files.copy(packed, state.resolve("journal/00000001.journal"));
    }
  }

  private void assertWhole(StateManager state) {
    assertThat(join(state.pnCounter("visits").get())).isEqualTo(14);
    assertThat(join(state.gCounter("bytes sent").get())).isEqualTo(27);
    assertThat(join(state.pnCounter("largest").get())).isEqualTo(9_007_199_254_740_993L);
    assertThat(join(state.lwwRegister("greeting/ja").get())).contains("こんにちは、世界");
    assertThat(join(state.<String>orSet("set-tags").get()))
        .containsExactlyInAnyOrder("red", "yellow", "gelb-grün");
    assertThat(join(state.orMap("map-stock").get()))
        .isEqualTo(Map.of("apples", 11L, "pears", 4L, "Brötchen", 3L));
    assertThat(join(state.flag("open").get())).isTrue();
    assertThat(join(state.flag("gone-flag").get())).isFalse();
    assertThat(join(state.versioned("conflict-1", ConflictResolver.keepAll()).versions()))
        .hasSize(3);
    assertThat(join(state.versioned("settled-1", ConflictResolver.keepAll()).get()))
        .contains("beigelegt");
  }

  @Test
  void stateOfTheFirstVersionCanBeReadAndChanged() {
    for (int run = 0; run < 2; run++) {
      try (var node =
              Cusinart.start(
                  NodeSettings.defaults().withName("node-1").withData(folder.toString()));
          var all = ReplicatedState.start(node)) {
        StateManager state = all.with(StateOptions.DEFAULT.onDisk());
        assertWhole(state);
        assertThat(join(state.pnCounter("orders").increment())).isEqualTo(29 + run);
        join(state.<List<String>>orSet("new").add(List.of("element")));
      }
    }
  }
}
