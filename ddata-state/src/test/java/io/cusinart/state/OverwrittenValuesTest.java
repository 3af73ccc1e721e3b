package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Stages;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.TestSeed;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.crdt.internal.SpreadLayout;
import io.cusinart.state.internal.handles.EntryRange;
import io.cusinart.state.internal.handles.HandleContext;
import io.cusinart.state.internal.handles.SharedMap;
import io.cusinart.state.internal.service.PagedReads;
import io.cusinart.state.replica.BucketWire;
import io.cusinart.state.replica.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests entries of a spread map that are overwritten in another bucket. */
@Tag("cluster")
@Timeout(120)
final class OverwrittenValuesTest {
  private static final int KEYS = 100;
  private static final String OLD = "o".repeat(5_000);
  private static final String LONGER = "n".repeat(15_000);
  private static final StateOptions BRIEF =
      StateOptions.DEFAULT.withTimeToLive(Duration.ofSeconds(2));

  @AutoClose private static final LocalCluster HOST = Cusinart.local(1);

  private final SimulatedWorkers workers;

  OverwrittenValuesTest(@TempDir Path folder) {
    workers = new SimulatedWorkers(HOST.nodes().getFirst(), folder, new Random(TestSeed.get()));
  }

  private ORMap.Blocking<Integer, String> mapAt(int node, StateOptions options) {
    return workers.at(node).with(options).<Integer, String>orMap("map").blocking();
  }

  private ORMap.Blocking<Integer, String> mapAtMajority(int node) {
    return workers.at(node).<Integer, String>orMap("map").at(SimulatedWorkers.MAJORITY).blocking();
  }

  private static void fill(ORMap.Blocking<Integer, String> map, String value) {
    IntStream.range(0, KEYS).forEach(key -> map.put(key, value));
  }

  private void assertSize(int node, int size) {
    var map = mapAt(node, StateOptions.DEFAULT);
    assertThat(map.size()).isEqualTo(size);
    assertThat(map.get().keySet()).hasSize(size);
    assertThat(IntStream.range(0, KEYS).filter(key -> map.get(key).isPresent())).hasSize(size);
  }

  private void expireAndSweep(int left) {
    workers.replicas.converge();
    workers.replicas.advance(60_000);
    for (int round = 0; round < 3; round++) {
      assertSize(2, left);
      workers.replicas.cluster.advance(Duration.ofMillis(250));
    }
    workers.replicas.converge();
    assertSize(0, left);
  }

  @Test
  void keyThatIsAtHomeAndInItsOwnBucketCountsOnce() {
    var map = mapAt(0, StateOptions.DEFAULT);
    fill(map, OLD);
    assertSize(0, KEYS);
    // The old entries stay, because no other worker confirms the new ones.
    workers.isolate(0);
    fill(map, LONGER);
    workers.settle();

    var context = workers.contextOf(0, "map", StateKind.OR_MAP, StateOptions.DEFAULT);
    assertThat(entriesOf(context)).isGreaterThan(KEYS);
    assertSize(0, KEYS);
    map.remove(0);
    assertSize(0, KEYS - 1);
  }

  @Test
  void valueAtHomeStaysGoneAfterItsSuccessorHasExpired() {
    fill(mapAt(0, StateOptions.DEFAULT), OLD);
    workers.isolate(0);
    fill(mapAt(0, BRIEF), LONGER);
    // The old entries stay, because no other worker confirms the new ones.
    workers.settle();
    workers.isolate(-1);

    expireAndSweep(0);
  }

  @Test
  void valueStaysGoneThatAWorkerWithoutTheMarkHasOverwrittenAtHome() {
    fill(mapAt(0, StateOptions.DEFAULT), OLD);
    workers.replicas.advance(1);
    mapAt(1, BRIEF).put(KEYS - 1, "new");

    expireAndSweep(KEYS - 1);
  }

  @Test
  void valueAtHomeStaysGoneAfterAWorkerWithAnEarlierClockHasReplacedItsSuccessor() {
    fill(mapAt(0, StateOptions.DEFAULT), OLD);
    workers.replicas.converge();
    workers.isolate(2);
    workers.replicas.node(0).setClockAhead(Duration.ofSeconds(5));
    mapAt(0, StateOptions.DEFAULT).put(1, "at home");

    workers.withBlockingCalls(() -> {
      mapAtMajority(0).put(1, "longer than at home");
      mapAtMajority(1).put(1, LONGER);
    });

    assertThat(mapAt(0, StateOptions.DEFAULT).get(1)).contains(LONGER);
  }

  @Test
  void keyIsPresentWhicheverBucketsArrive() {
    fill(mapAt(0, StateOptions.DEFAULT), OLD);
    workers.replicas.converge();
    fill(mapAt(0, StateOptions.DEFAULT), LONGER);
    workers.isolate(2);
    for (int round = 0; round < 10; round++) {
      workers
          .replicas
          .cluster
          .random()
          .ints(300, 0, SpreadLayout.PARTS)
          .forEach(part ->
              workers
                  .replicas
                  .get(1)
                  .fetch(new Replica.Location("map", false, part), SimulatedWorkers.MAJORITY));
      workers.settle();
      assertSize(1, KEYS);
    }
  }

  @Test
  void oldEntriesAreRemovedOnceAllWorkersHaveTheNewOnes() {
    try (var node = Cusinart.start(NodeSettings.defaults().withPort(0));
        var state = ReplicatedState.start(node)) {
      var map = (SharedMap<Integer, String>) state.<Integer, String>orMap("map");
      fill(map.blocking(), OLD);
      fill(map.blocking(), LONGER);

      await().atMost(Duration.ofMinutes(1)).until(() -> entriesOf(map.context) == KEYS);
      assertThat(map.blocking().get().values().stream().filter(LONGER::equals).count())
          .isEqualTo(KEYS);
    }
  }

  @Test
  void pagesOfAReadComeFromOneSnapshot() {
    fill(mapAt(0, StateOptions.DEFAULT), LONGER);
    var context = workers.contextOf(0, "map", StateKind.OR_MAP, StateOptions.DEFAULT);
    var client = HOST.nodes().getFirst().services().membership().now().self();
    var reads = new PagedReads();
    var parts = new ArrayList<>(reads.readPage(client, context, 0).parts());
    mapAt(0, StateOptions.DEFAULT).delete();
    parts.addAll(reads.readPage(client, context, parts.getLast().index() + 1).parts());

    assertThat(parts.stream().mapToInt(each -> BucketWire.read(each.bucket()).size()).sum())
        .isEqualTo(KEYS);
  }

  private static int entriesOf(HandleContext context) {
    return Stages.join(context.readParts(Map::values)).stream()
        .mapToInt(part -> EntryRange.of(part, context.key()).size())
        .sum();
  }
}
