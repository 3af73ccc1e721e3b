package io.cusinart.dataflow;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.chrono.JapaneseDate;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class KeyHashTest {

  private record Pair(@Nullable Object first, int second) {}

  private record Caseless(String text) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Caseless that && text.equalsIgnoreCase(that.text);
    }

    @Override
    public int hashCode() {
      return text.toLowerCase(Locale.ROOT).hashCode();
    }
  }

  private record FinalEquals(int id, String note) {
    @Override
    public final boolean equals(@Nullable Object other) {
      return other instanceof FinalEquals that && id == that.id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  private static int partitionOf(@Nullable Object key) {
    return KeyHash.partitionOf(key, 65_536);
  }

  @Test
  void anEnumIsHashedLikeItsNameAtAnyDepth() {
    assertThat(partitionOf(DayOfWeek.MONDAY)).isEqualTo(partitionOf("MONDAY"));
    assertThat(partitionOf(new Pair(List.of(Map.entry(DayOfWeek.MONDAY, 1)), 2)))
        .isEqualTo(partitionOf(new Pair(List.of(Map.entry("MONDAY", 1)), 2)));
  }

  /** Workers of different releases may take part in one shuffle. */
  @Test
  void partitionsNeverChange() {
    List<Object> keys =
        List.of(
            "tea",
            42L,
            0.5,
            new BigDecimal("1.50"),
            new UUID(1, 2),
            LocalDate.of(2026, 1, 2),
            new Pair(null, 7),
            List.of(DayOfWeek.FRIDAY, true),
            Map.entry('a', 1));

    assertThat(keys.stream().map(KeyHashTest::partitionOf))
        .containsExactly(54284, 52572, 5569, 65283, 46119, 58991, 65447, 4839, 60488);
  }

  @Test
  void equalListsOfDifferentClassesShareAPartition() {
    @SuppressWarnings("JdkObsolete") // The class is the point.
    List<String> linked = new LinkedList<>(List.of("a", "b"));

    assertThat(partitionOf(linked)).isEqualTo(partitionOf(new ArrayList<>(linked)));
  }

  @Test
  void regularKeysAreSpreadEvenly() {
    List<IntFunction<Object>> kinds =
        List.of(i -> 16 * i, i -> (double) i, i -> "key" + i, i -> new Pair(i / 100, i % 100));
    for (IntFunction<Object> kind : kinds) {
      Map<Integer, Long> sizes =
          IntStream.range(0, 16_000)
              .mapToObj(kind)
              .collect(groupingBy(key -> KeyHash.partitionOf(key, 16), counting()));

      assertThat(sizes.values()).hasSize(16).allMatch(size -> size > 850 && size < 1_150);
    }
  }

  @Test
  void keysWithoutAContentHashAreRefusedWithTheirClass() {
    Map.<Object, String>of(
            new byte[] {1},
            "byte[]",
            new Pair(new int[0], 1),
            "int[]",
            List.of(Set.of()),
            "java.util.ImmutableCollections",
            new AtomicLong(),
            "AtomicLong",
            JapaneseDate.of(2026, 1, 1),
            "JapaneseDate",
            new Caseless("a"),
            "Caseless, whose own equals",
            new FinalEquals(1, "a"),
            "FinalEquals, whose own equals")
        .forEach((key, message) ->
            assertThatThrownBy(() -> partitionOf(key))
                .isInstanceOf(RuntimeFailure.Invalid.class)
                .hasMessageContaining(message));
    assertThatThrownBy(() -> partitionOf(null)).hasMessageStartingWith("a key is null");
  }
}
