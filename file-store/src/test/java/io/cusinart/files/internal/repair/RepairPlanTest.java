package io.cusinart.files.internal.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.PeerId;
import io.cusinart.files.internal.chunks.ChunkPlacement;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.chunks.StorageReport;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The decisions of single nodes, which must add up without any coordination. */
final class RepairPlanTest {

  private static StorageNode node(String name, String zone, long freeBytes, boolean leaving) {
    var report = new StorageReport(freeBytes, 0, 1, 1, leaving, StorageReport.Findings.NONE);
    return new StorageNode(new PeerId(new NodeId(name), 1), zone, true, report);
  }

  /** Returns nodes of these names, of which those that end in "-" are leaving. */
  private static List<StorageNode> nodes(String... names) {
    return Stream.of(names)
        .map(each -> node(each.substring(0, 1), "", 1L << 30, each.endsWith("-")))
        .toList();
  }

  private static ChunkLocation chunk(long serial, String... holders) {
    return new ChunkLocation(new ChunkId(8, serial, 0), 1, List.of(holders));
  }

  private static List<String> fetchers(ChunkLocation chunk, List<StorageNode> nodes, boolean gone) {
    return nodes.stream()
        .map(StorageNode::name)
        .filter(each -> new RepairPlan(each, nodes, _ -> gone).shouldFetch(chunk))
        .toList();
  }

  private static List<String> successorsOfA(List<StorageNode> nodes, String... holders) {
    return new RepairPlan("a", nodes, _ -> false).successors(chunk(1, holders));
  }

  @Test
  void nodeWithAFaultyDiskGetsACopyOnlyIfTheWriteWouldFailOtherwise() {
    var report =
        new StorageReport(
            1L << 30, 0, 1, 1, false, StorageReport.Findings.NONE.withDiskFault("hangs"));
    var faulty = new StorageNode(new PeerId(new NodeId("f"), 1), "", true, report);
    List<StorageNode> all =
        Stream.concat(Stream.of(faulty), nodes("a", "b", "c").stream()).toList();
    for (int serial = 0; serial < 20; serial++) {
      ChunkId id = chunk(serial).id();
      assertThat(ChunkPlacement.forWrite(id, all, "f")).hasSize(3).doesNotContain(faulty);
      assertThat(ChunkPlacement.forWrite(id, all.subList(0, 3), "f"))
          .hasSize(2)
          .doesNotContain(faulty);
      assertThat(ChunkPlacement.forWrite(id, all.subList(0, 2), "f")).hasSize(2);
      assertThat(fetchers(chunk(serial, "a", "b"), all, false)).containsExactly("c");
    }
  }

  @Test
  void exactlyOneNodeReplacesAHolderThatIsGoneOrLeaves() {
    for (int serial = 0; serial < 50; serial++) {
      ChunkLocation chunk = chunk(serial, "a", "b", "c");
      assertThat(fetchers(chunk, nodes("b", "c", "d", "e"), false)).isEmpty();
      assertThat(fetchers(chunk, nodes("b", "c", "d", "e"), true)).hasSize(1);
      assertThat(fetchers(chunk, nodes("a-", "b", "c", "d", "e"), false)).hasSize(1);
    }
  }

  @Test
  void aLeavingHolderWaitsForAsManyCopiesAsTheClusterCanHave() {
    assertThat(successorsOfA(nodes("a-", "b", "c", "d"), "a", "b", "c")).isEmpty();
    assertThat(successorsOfA(nodes("a-", "b", "c", "d"), "a", "b", "c", "d")).hasSize(3);
    assertThat(successorsOfA(nodes("a-", "b"), "a", "b")).containsExactly("b");
    assertThat(successorsOfA(nodes("a-", "b"), "a")).isEmpty();
    assertThat(successorsOfA(nodes("a-", "b-"), "a", "b")).isEmpty();
    assertThat(successorsOfA(nodes("a", "b", "c"), "a", "b", "c")).isEmpty();
  }

  @Test
  void oneOfFourHoldersGivesUpItsCopy() {
    List<StorageNode> nodes = nodes("a", "b", "c", "d");
    ChunkLocation chunk = chunk(1, "a", "b", "c", "d");

    assertThat(nodes)
        .filteredOn(
            each -> !new RepairPlan(each.name(), nodes, _ -> false).successors(chunk).isEmpty())
        .hasSize(1);
  }

  @Test
  void aNewChunkGoesToItsWriterAndThenToOtherZonesWithSpace() {
    List<StorageNode> nodes =
        List.of(
            node("a", "x", 1L << 30, false),
            node("b", "x", 1L << 40, false),
            node("c", "y", 1L << 30, false),
            node("d", "z", 1L << 30, false),
            node("full", "w", 0, false));
    for (int serial = 0; serial < 50; serial++) {
      assertThat(ChunkPlacement.forWrite(chunk(serial).id(), nodes, "a"))
          .extracting(StorageNode::name)
          .containsExactlyInAnyOrder("a", "c", "d");
    }
  }

  @Test
  void eachChunkIsScrubbedOncePerIntervalAcrossRestarts(@TempDir Path directory) {
    Duration interval = Duration.ofHours(1);
    var checked = new ArrayList<Long>();
    for (long now = 0; now <= interval.toMillis(); now += 600_000) {
      var schedule = new ScrubSchedule(directory.resolve("scrubbed"), interval, now);
      schedule.begin(now);
      LongStream.range(0, 100)
          .filter(each -> schedule.isDue(chunk(each).id()))
          .forEach(checked::add);
      schedule.end();
    }
    assertThat(checked).hasSize(100).doesNotHaveDuplicates();
  }
}
