package io.cusinart.core.shared;

import static io.cusinart.core.shared.RelayTree.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RelayTreeTest {
  private final RelayTree tree = new RelayTree();
  private final Set<Long> trusted = new HashSet<>();

  /** Lets the workers from 1 to {@code count} ask, and returns their relays. */
  private List<Long> ask(int count) {
    LongStream.rangeClosed(1, count).forEach(trusted::add);
    return LongStream.rangeClosed(1, count)
        .mapToObj(worker -> tree.relayFor(worker, NONE, trusted))
        .toList();
  }

  @Test
  void theOwnerServesOneOfAThousandWorkersAndEachRelayAtMostFour() {
    List<Long> relays = ask(1_000);

    Map<Long, Long> readers =
        relays.stream().collect(Collectors.groupingBy(relay -> relay, Collectors.counting()));
    assertThat(readers).containsEntry(NONE, 1L);
    assertThat(readers.values()).allMatch(count -> count <= RelayTree.FAN_OUT);
    int hops = 0;
    for (long worker = 1_000; worker != NONE; worker = relays.get((int) worker - 1)) {
      hops++;
    }
    assertThat(hops).isEqualTo(6);
  }

  @Test
  void onlyOneReaderOfAFailedFirstRelayTurnsToTheOwner() {
    assertThat(ask(5)).containsExactly(NONE, 1L, 1L, 1L, 1L);

    assertThat(LongStream.of(4, 2, 5, 3).mapToObj(worker -> tree.relayFor(worker, 1, trusted)))
        .containsExactly(3L, NONE, 4L, 2L);
  }

  @Test
  void aLateWorkerWhoseRelayHasDroppedTheValueReadsFromTheOneBeforeIt() {
    long dropped = ask(1_000).getLast();

    assertThat(tree.relayFor(1_000, dropped, trusted)).isEqualTo(999);
  }

  @Test
  void suspectedAndRemovedWorkersAreNotNamed() {
    ask(3);
    trusted.remove(1L);
    tree.remove(2);

    assertThat(tree.relayFor(4, NONE, trusted)).isEqualTo(3);
  }

  @Test
  void workersNeverWaitForEachOtherInACycle() {
    ask(20);
    var relays = new HashMap<Long, Long>();
    var random = new Random(1);
    for (int step = 0; step < 5_000; step++) {
      long reader = random.nextLong(1, 21);
      long failed = random.nextBoolean() ? relays.getOrDefault(reader, NONE) : NONE;
      relays.put(reader, tree.relayFor(reader, failed, trusted));

      var path = new HashSet<Long>();
      for (long worker = reader; worker != NONE; worker = relays.getOrDefault(worker, NONE)) {
        assertThat(path.add(worker)).as("no cycle in step %d", step).isTrue();
      }
    }
  }
}
