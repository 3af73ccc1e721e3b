package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.SmallDisk;
import io.cusinart.testkit.internal.LoopDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that state with the default options outlives its workers. */
@Tag("cluster")
@Timeout(120)
final class SavedStateTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Consistency ALL = Consistency.all(TIMEOUT);
  private static final String JOURNAL = "parts/state/saved/journal/00000001.journal";

  /** Enough for a set to be spread over the buckets. */
  private static final Set<String> MANY =
      IntStream.range(0, 4_000)
          .mapToObj(i -> "element %060d".formatted(i))
          .collect(Collectors.toUnmodifiableSet());

  @TempDir private Path folder;

  private Cusinart startWorker() {
    return Cusinart.start(NodeSettings.defaults().withName("node-1").withData(folder.toString()));
  }

  /** Leaves the end of the state to its node, as SIGTERM does. */
  private void runWorker(Consumer<StateManager> program) {
    try (var node = startWorker()) {
      program.accept(ReplicatedState.start(node));
    }
  }

  private void runWorkers(Consumer<List<ReplicatedState>> program) {
    try (var cluster = LocalCluster.start(3, NodeSettings.defaults().withData(folder.toString()))) {
      program.accept(cluster.nodes().stream().map(ReplicatedState::start).toList());
    }
  }

  private static void writeAllKinds(StateManager state) {
    state.gCounter("bytes").blocking().increment(27);
    state.pnCounter("stock").blocking().increment(-3);
    state.<String>orSet("tags").blocking().update(_ -> Set.of("red", "grün", "gone"));
    state.<String>orSet("tags").blocking().remove("gone");
    state.<String, Long>orMap("prices").blocking().put("tea", 4L);
    state.<String>lwwRegister("motto").blocking().set("carpe diem");
    state.flag("open").blocking().enable();
    state.<String>versioned("cart", ConflictResolver.keepAll()).blocking().set("tea");
    state.flag("deleted").blocking().enable();
    state.flag("deleted").blocking().delete();
  }

  private static void assertAllKinds(StateManager state) {
    assertThat(state.gCounter("bytes").blocking().get()).isEqualTo(27);
    assertThat(state.pnCounter("stock").blocking().get()).isEqualTo(-3);
    assertThat(state.orSet("tags").blocking().get()).containsExactlyInAnyOrder("red", "grün");
    assertThat(state.orMap("prices").blocking().get()).isEqualTo(Map.of("tea", 4L));
    assertThat(state.lwwRegister("motto").blocking().get()).contains("carpe diem");
    assertThat(state.flag("open").blocking().get()).isTrue();
    assertThat(state.versioned("cart", ConflictResolver.keepAll()).blocking().get())
        .contains("tea");
    assertThat(state.entry("deleted")).isEmpty();
  }

  @Test
  void stopOfAllWorkersLosesNothing() {
    runWorkers(states -> {
      writeAllKinds(states.getFirst());
      states.getLast().<String>orSet("many").blocking().update(_ -> MANY);
      states.forEach(each -> each.pnCounter("runs").blocking().increment());
    });
    runWorkers(states -> {
      StateManager state = states.get(1);
      assertThat(state.pnCounter("runs").at(ALL).blocking().get()).isEqualTo(3);
      assertThat(state.orSet("many").blocking().get()).isEqualTo(MANY);
      assertAllKinds(state);
    });
  }

  @Test
  void memoryOnlyNameNeverReachesTheDisk() throws IOException {
    runWorker(state -> {
      state.<String>orSet(StateManager.MEMORY_ONLY + "many").blocking().update(_ -> MANY);
      state.<String>lwwRegister("memory:token").blocking().set("secret");
      state.<String>lwwRegister("memory").blocking().set("public");
      state.with(StateOptions.DEFAULT.onDisk()).flag("memory:durable").blocking().enable();
    });

    assertThat(Files.readString(folder.resolve(JOURNAL), StandardCharsets.ISO_8859_1))
        .contains("publi")
        .doesNotContain("secre", "element");
    runWorker(state ->
        assertThat(state.entries())
            .extracting(StateEntry::name)
            .containsExactly("memory", "memory:durable"));
  }

  /** The file was written by the first version that saves state, and never changes. */
  @Test
  void firstFormatCanBeReadAndChanged() throws IOException {
    Files.createDirectories(folder.resolve(JOURNAL).getParent());
    Files.writeString(
        folder.resolve("node.id"), "format = 1\ncluster = cusinart\nnode = node-1\nstarts = 1\n");
    try (InputStream packed =
        new GZIPInputStream(
            Objects.requireNonNull(
                getClass().getResourceAsStream("/compatibility/saved-format-1.gz")))) {
      Files.copy(packed, folder.resolve(JOURNAL));
    }
    for (long run = 1; run <= 2; run++) {
      long expected = run;
      runWorker(state -> {
        assertAllKinds(state);
        assertThat(state.orSet("many").blocking().get()).isEqualTo(MANY);
        assertThat(state.pnCounter("runs").blocking().increment()).isEqualTo(expected);
      });
    }
  }

  @Test
  void stateDoesNotStartEmptyIfItCannotBeRead() throws IOException {
    runWorker(SavedStateTest::writeAllKinds);
    Path lock = folder.resolve("parts/state/saved/journal.lock");
    Files.delete(lock);
    Files.createDirectory(lock);

    try (var node = startWorker()) {
      assertThatThrownBy(() -> ReplicatedState.start(node))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("parts/state/saved");
      Files.delete(lock);
      assertAllKinds(ReplicatedState.start(node));
    }
  }

  /** The disk has no room for the first file of a journal. */
  @Test
  @Tag("slow")
  void fullDiskDelaysOnlyTheSaving() {
    try (SmallDisk disk = SmallDisk.mount(folder, 2)) {
      try (var node = startWorker()) {
        StateManager state = ReplicatedState.start(node);
        writeAllKinds(state);
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () -> assertThat(savingIssues(node)).contains("not being saved", "make room"));
        assertThat(state.pnCounter("later").blocking().increment()).isEqualTo(1);

        disk.resize(64);
        await().atMost(TIMEOUT).until(() -> savingIssues(node).isEmpty());
      }
      runWorker(state -> {
        assertAllKinds(state);
        assertThat(state.pnCounter("later").blocking().get()).isEqualTo(1);
      });
    }
  }

  @Test
  @Tag("slow")
  void diskThatHangsDelaysOnlyTheSaving(@TempDir Path room) {
    try (LoopDisk disk = LoopDisk.mount(room.resolve("disk"), folder)) {
      try (var node = startWorker()) {
        StateManager state = ReplicatedState.start(node);
        assertThat(state.entries()).isEmpty();
        disk.freeze();
        try {
          writeAllKinds(state);
          await().atMost(TIMEOUT).until(() -> savingIssues(node).contains("not being saved"));
          assertThat(state.pnCounter("later").blocking().increment()).isEqualTo(1);
        } finally {
          disk.thaw();
        }
        await().atMost(TIMEOUT).until(() -> savingIssues(node).isEmpty());
      }
      runWorker(state -> assertThat(state.pnCounter("later").blocking().get()).isEqualTo(1));
    }
  }

  private static String savingIssues(Cusinart node) {
    return node.healthIssues().stream()
        .filter(issue -> issue.check().equals("saved-state") && !issue.blocking())
        .map(issue -> issue.text())
        .collect(Collectors.joining());
  }
}
