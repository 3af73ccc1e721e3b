package io.cusinart.sharding.internal.objects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.cusinart.core.serialization.objects.ImmutabilityCache;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Copies and restores the objects of which programs make their states. */
@Tag("pure")
final class ObjectSnapshotTest {

  record Box<T>(T content) {}

  record Change<T>(T value, Consumer<T> action) {}

  static Stream<Change<?>> changes() {
    return Stream.of(
        new Change<>(new ArrayList<>(List.of(1, 2)), List::clear),
        new Change<>(Arrays.asList(1, 2), list -> list.set(0, 3)),
        new Change<>(Collections.synchronizedList(new ArrayList<>()), list -> list.add(1)),
        new Change<>(new ArrayDeque<>(List.of(1, 2)), ArrayDeque::removeFirst),
        new Change<>(new ArrayBlockingQueue<>(1, false, List.of(1)), Queue::remove),
        new Change<>(
            new PriorityQueue<Integer>(Comparator.reverseOrder()),
            queue -> queue.addAll(List.of(1, 2))),
        new Change<>(
            new TreeSet<>(Comparator.comparingInt(String::length)),
            set -> set.addAll(List.of("aa", "b"))),
        new Change<>(EnumSet.noneOf(DayOfWeek.class), set -> set.add(DayOfWeek.MONDAY)),
        new Change<>(ConcurrentHashMap.newKeySet(), set -> set.add(1)),
        new Change<>(new ConcurrentHashMap<>(Map.of(1, 2)), map -> map.put(1, 3)),
        new Change<>(
            Map.of(1, new ArrayList<>()), map -> map.values().forEach(list -> list.add(1))),
        new Change<>(List.of(new BitSet()), list -> list.getFirst().set(3)),
        new Change<>(Optional.of(new StringBuilder("a")), text -> text.orElseThrow().append('b')),
        new Change<>(
            new AtomicReference<>(new AtomicLong()),
            held -> held.getAndSet(new AtomicLong(2)).set(1)),
        new Change<>(JsonNodeFactory.instance.objectNode(), tree -> tree.put("a", 1)));
  }

  @ParameterizedTest
  @MethodSource("changes")
  <T> void copyIsIndependentAndBehavesAlikeAndAChangeIsUndone(Change<T> change) {
    var original = new Box<>(change.value());
    String before = original.toString();
    var snapshot = ObjectSnapshot.of(original);

    Box<T> copy = snapshot.copy().orElseThrow();
    change.action().accept(copy.content());
    assertThat(original).hasToString(before);
    change.action().accept(original.content());
    assertThat(original.toString()).isEqualTo(copy.toString()).isNotEqualTo(before);

    assertThat(snapshot.restore()).isTrue();
    assertThat(original).hasToString(before);
    assertThat(snapshot.findSharedClass()).isEmpty();
  }

  @Test
  void immutableObjectKeepsItsIdentity() {
    Runnable lambda = () -> {};
    var constant =
        new Box<>(List.of(Map.of("a", Instant.EPOCH), Optional.empty(), new byte[0], lambda));

    assertThat(ObjectSnapshot.of(constant).copy()).containsSame(constant);
  }

  @Test
  void objectThatIsMadeForSharingIsNamedAndNotCopied() {
    for (Object shared : List.of(new Random(1), new ObjectMapper())) {
      List<Object> state = new ArrayList<>(List.of(shared));
      var snapshot = ObjectSnapshot.of(state);

      assertThat(snapshot.copy().orElseThrow()).isNotSameAs(state).singleElement().isSameAs(shared);
      assertThat(snapshot.findSharedClass()).contains(shared.getClass());
    }
  }

  static final class Ring {
    final Box<Ring> self = new Box<>(this);
    final int[][] grid = new int[2][2];
    final transient int[] firstRow = grid[0];
  }

  @Test
  void copyKeepsCyclesAliasesAndTransientFields() {
    var original = new Ring();

    Box<Ring> box = ObjectSnapshot.of(original.self).copy().orElseThrow();

    Ring copy = box.content();
    assertThat(copy.self).isSameAs(box);
    assertThat(copy.firstRow).isSameAs(copy.grid[0]).isNotSameAs(original.firstRow);
  }

  record Signed(String text, List<String> readers) {
    Signed {
      text += "!";
    }
  }

  @Test
  void recordWhoseConstructorWouldChangeItIsNotCopied() {
    assertThat(ObjectSnapshot.of(new Signed("a", new ArrayList<>())).copy()).isEmpty();
  }

  @Test
  void viewIsRestoredThroughItsMapOrLeftAlone() {
    var map = new HashMap<>(Map.of(1, "a"));
    var ofBoth = ObjectSnapshot.of(List.of(map, map.keySet()));
    var ofView = ObjectSnapshot.of(map.keySet());
    map.put(2, "b");

    assertThat(ofView.restore()).isFalse();
    assertThat(map).containsOnlyKeys(1, 2);
    assertThat(ofBoth.restore()).isTrue();
    assertThat(map).containsOnlyKeys(1);
  }

  @Test
  void longChainIsRestoredUnlessItExceedsTheLimit() {
    int[] end = {0};
    Object chain = end;
    for (int i = 0; i < 50_000; i++) {
      chain = new Box<>(chain);
    }
    var whole = ObjectSnapshot.of(chain);
    var limited = ObjectSnapshot.of(chain, 1_000, new ImmutabilityCache());
    end[0] = 1;

    assertThat(limited.restore()).isFalse();
    assertThat(whole.restore()).isTrue();
    assertThat(end).containsExactly(0);
  }
}
