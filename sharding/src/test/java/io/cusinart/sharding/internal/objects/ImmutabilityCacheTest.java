package io.cusinart.sharding.internal.objects;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.cusinart.core.serialization.objects.ImmutabilityCache;
import io.cusinart.sharding.internal.objects.ObjectSnapshotTest.Box;
import io.cusinart.sharding.internal.objects.ObjectSnapshotTest.Change;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that repeated snapshots skip what is immutable, and nothing else. */
@Tag("pure")
final class ImmutabilityCacheTest {

  private static final long CHEAP_BYTES = 20_000;

  private final ImmutabilityCache cache = new ImmutabilityCache();

  private ObjectSnapshot<Object> snapshotOf(Object state) {
    return ObjectSnapshot.of(state, 100_000, cache);
  }

  private long bytesToRecord(Object state) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    var _ = snapshotOf(state);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static Map<Integer, Box<List<Integer>>> members(int count) {
    return IntStream.range(0, count)
        .boxed()
        .collect(Collectors.toUnmodifiableMap(n -> n, n -> new Box<>(List.of(n))));
  }

  private static Object tree(int depth) {
    return depth == 0 ? "leaf" : List.of(tree(depth - 1), tree(depth - 1));
  }

  @Test
  void immutablePartIsCheapFromTheSecondSnapshotOn() {
    for (Object part : List.of(members(40_000), members(60_000), tree(16))) {
      var _ = snapshotOf(List.of(part, new int[1]));

      assertThat(bytesToRecord(new Box<>(part))).isLessThan(CHEAP_BYTES);
      assertThat(bytesToRecord(List.of(part, new int[1]))).isLessThan(CHEAP_BYTES);
    }
  }

  @Test
  void linkedListIsCheapWhileItGrowsAndShrinks() {
    var versions = new ArrayList<Object>(List.of(tree(6)));
    for (int i = 0; i < 20_000; i++) {
      versions.add(new Box<>(versions.getLast()));
    }
    var _ = snapshotOf(new Box<>(versions.get(19_000)));

    assertThat(versions.subList(18_900, 19_500))
        .map(this::bytesToRecord)
        .allMatch(bytes -> bytes < CHEAP_BYTES);
  }

  @Test
  void newListOfConstantsIsNotCopied() {
    var _ = snapshotOf(List.copyOf(Collections.nCopies(50_000, 1)));

    assertThat(bytesToRecord(List.copyOf(Collections.nCopies(50_000, 2)))).isLessThan(CHEAP_BYTES);
  }

  static Stream<Change<?>> changes() {
    return ObjectSnapshotTest.changes();
  }

  @ParameterizedTest
  @MethodSource("changes")
  <T> void changeAmongImmutableElementsIsUndoneEachTime(Change<T> change) {
    var elements = new ArrayList<Object>(members(200).values());
    elements.add(100, new Box<>(change.value()));
    List<Object> state = List.copyOf(elements);
    String before = state.toString();

    for (int i = 0; i < 3; i++) {
      var snapshot = snapshotOf(new Box<>(state));
      change.action().accept(change.value());
      assertThat(snapshot.restore()).isTrue();
      assertThat(state).hasToString(before);
    }
  }

  static final class Cycle {
    final List<Object> parts;

    Cycle(int[] count) {
      parts = List.of(new int[0], count, new Box<>(this));
    }
  }

  @Test
  void arrayIsRestoredBehindACycleAndAfterAnEmptyOne() {
    int[] count = {0};
    for (Object state : List.of(new Cycle(count), List.of(new int[0], count))) {
      var snapshot = snapshotOf(state);
      count[0]++;

      assertThat(snapshot.restore()).isTrue();
      assertThat(count).containsExactly(0);
    }
  }
}
