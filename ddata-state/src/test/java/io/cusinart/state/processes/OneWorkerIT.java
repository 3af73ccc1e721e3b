package io.cusinart.state.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.SmallDisk;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.testkit.internal.LoopDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a {@link DurableWorkerProcess} across restarts, on a full disk, after a power cut and with
 * a full heap.
 */
@Tag("slow")
final class OneWorkerIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String SMALL_HEAP = "-Xmx96m";

  @TempDir private Path folder;

  private JavaProcess start(ProcessGroup group, int first) {
    return start(group, first, "-Xmx512m");
  }

  private JavaProcess start(ProcessGroup group, int first, String heap) {
    int port = FreePorts.pick(1).getFirst();
    return group.start(
        JavaCommand.of(DurableWorkerProcess.class)
            .quickJvm()
            .withAotCache()
            .plusJvmArgs("-Dcusinart.node.data=" + folder, heap)
            .withName("worker")
            .withArgs("worker", Integer.toString(port), Integer.toString(first)));
  }

  private static String await(JavaProcess worker, String word) {
    return worker.awaitLine(line -> line.startsWith(word), word, TIMEOUT);
  }

  private static List<Integer> numbers(String line) {
    return Arrays.stream(line.split(" ", -1))
        .skip(1)
        .filter(each -> !each.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  private static List<Integer> kept(JavaProcess worker) {
    return worker.lines().stream()
        .filter(line -> line.startsWith(DurableWorkerProcess.KEPT))
        .flatMap(line -> numbers(line).stream())
        .toList();
  }

  private void assertRejectsAnotherNode() {
    NodeSettings other = NodeSettings.defaults().withName("other").withData(folder.toString());
    assertThatThrownBy(() -> Cusinart.start(other))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("is that of node worker of cluster cusinart, not of other");
  }

  /**
   * Turns red when a write is confirmed before it is stored, and when stored state belongs to an
   * address: the worker restarts on another port.
   */
  @Test
  void workerOnAFullDiskKeepsExactlyTheConfirmedWrites() {
    try (SmallDisk disk = SmallDisk.mount(folder, 7);
        ProcessGroup group = ProcessGroup.open()) {
      JavaProcess full = start(group, 0);
      assertThat(await(full, DurableWorkerProcess.REFUSED)).contains("make room");
      full.kill();
      full.awaitExit(TIMEOUT);
      assertRejectsAnotherNode();

      JavaProcess restarted = start(group, 1_000);
      assertThat(numbers(await(restarted, DurableWorkerProcess.FOUND)))
          .isNotEmpty()
          .isEqualTo(kept(full));
      await(restarted, DurableWorkerProcess.REFUSED);
      disk.resize(64);
      await(restarted, DurableWorkerProcess.KEPT);
    }
  }

  /** Turns red when a write is confirmed before it was flushed. */
  @Test
  void confirmedWritesSurviveAPowerCutOfTheWorker(@TempDir Path room) {
    try (LoopDisk disk = LoopDisk.mount(room.resolve("disk"), folder);
        ProcessGroup group = ProcessGroup.open()) {
      JavaProcess first = start(group, 0);
      await(first, DurableWorkerProcess.KEPT + 100);
      disk.cutPower();
      first.kill();
      first.awaitExit(TIMEOUT);
      disk.restorePower();

      JavaProcess restarted = start(group, 1_000);
      List<Integer> kept = kept(first);
      // The last write may have been stored but not yet confirmed.
      assertThat(numbers(await(restarted, DurableWorkerProcess.FOUND)))
          .containsAll(kept)
          .hasSizeBetween(kept.size(), kept.size() + 1);
      await(restarted, DurableWorkerProcess.KEPT);
    }
  }

  /** Turns red when state can grow until the node fails and cannot restart. */
  @Test
  @Tag("long")
  void workerWithAFullHeapRejectsWritesAndCanRestart() {
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaProcess full = start(group, 0, SMALL_HEAP);
      assertThat(await(full, DurableWorkerProcess.REFUSED)).contains("cannot grow by", "-Xmx");
      full.kill();
      full.awaitExit(TIMEOUT);

      JavaProcess restarted = start(group, 2_000, SMALL_HEAP);
      assertThat(numbers(await(restarted, DurableWorkerProcess.FOUND)))
          .isNotEmpty()
          .isEqualTo(kept(full));
      await(restarted, DurableWorkerProcess.REFUSED);
    }
  }
}
