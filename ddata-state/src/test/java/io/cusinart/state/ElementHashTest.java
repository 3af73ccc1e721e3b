package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.crdt.internal.SpreadLayout;
import io.cusinart.state.internal.handles.ElementHash;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the hash of elements, which is a stored format. */
final class ElementHashTest {

  enum Color {
    RED,
    GREEN
  }

  enum MoreColors {
    BLUE,
    GREEN,
    RED
  }

  record Item(String id, int count, Color color) {}

  record LaterItem(
      MoreColors color,
      @Nullable String note,
      long count,
      boolean sold,
      Optional<String> owner,
      List<String> tags,
      double price,
      String id) {}

  record Caseless(String text) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Caseless that && text.equalsIgnoreCase(that.text);
    }

    @Override
    public int hashCode() {
      return text.length();
    }
  }

  record Point(int x, int y) {}

  record Validated(long id, String name) {
    Validated {
      if (id < 0 || !name.matches("[a-z]+")) {
        throw new IllegalArgumentException(name + id);
      }
    }
  }

  record Copied(List<String> items) {
    Copied {
      items = List.copyOf(items);
    }
  }

  record Clamped(int level) {
    Clamped(int level) {
      this.level = level == -1 ? 0 : level;
    }
  }

  @Test
  void onlyConstructorsThatMayChangeArgumentsAndOwnEqualsNeedAliases() {
    assertThat(List.<Object>of("a", new Point(1, 2), new Validated(1, "a"), new Copied(List.of())))
        .noneMatch(each -> ElementHash.of(each).dependsOnCode());
    assertThat(List.<Object>of(new Clamped(1), Optional.of(new Clamped(1)), new Caseless("a")))
        .allMatch(each -> ElementHash.of(each).dependsOnCode());
  }

  private static int hashOf(Object element) {
    return ElementTag.hashOf(ElementHash.tagOf(element));
  }

  @Test
  void hashesAndBucketsNeverChange() {
    Stream<Object> samples =
        Stream.of(
            "ada",
            "é漢😀",
            7,
            -7L,
            1.5,
            'x',
            true,
            Color.RED,
            new BigDecimal("1.50"),
            new UUID(1, 2),
            LocalDate.of(2026, 1, 2),
            Instant.ofEpochMilli(1),
            URI.create("https://example.org/a?b#c"),
            List.of(1, "a"),
            Set.of(1, 2),
            Map.of("a", 1),
            new Item("tea", 2, Color.RED));

    assertThat(samples.map(each -> "%08x".formatted(hashOf(each))).collect(Collectors.joining(" ")))
        .isEqualTo(
            "dd694e0c 5eba5f71 559d7b3a 23223141 ebe6d966 585bb9e6 ab169eb8 b93429d7 b18c3d27 bc09dd83 5da8c1c1 8a788f72 1f5f08e6 6de6cb3b 2bf9df70 dbf6ce8d 95c7da2a");
    assertThat(SpreadLayout.partOf(1_000, 0xC000_0000)).isEqualTo(744);
    assertThat(ElementTag.toText(ElementHash.tagOf("ada"))).isEmpty();
    assertThat(ElementTag.toText(ElementHash.tagOf(new Item("tea", 2, Color.RED))))
        .isEqualTo("#95c7da2af0a1e7d2");
  }

  @Test
  void addedComponentsAndConstantsKeepTheHash() {
    assertThat(
            hashOf(
                new LaterItem(
                    MoreColors.GREEN, null, 2, false, Optional.empty(), List.of(), 0, "tea")))
        .isEqualTo(hashOf(new Item("tea", 2, Color.GREEN)));
  }

  @Test
  void equalValuesOfDifferentFormHaveOneHash() {
    assertThat(hashOf(new TreeSet<>(Set.of(1, 2, 3)).reversed()))
        .isEqualTo(hashOf(new TreeSet<>(Set.of(1, 2, 3))));
    assertThat(hashOf(URI.create("HTTP://Example.org:080/%c3")))
        .isEqualTo(hashOf(URI.create("http://example.org:80/%C3")));
  }

  @Test
  void valuesWithAnUnknownEqualsHaveNoTag() {
    assertThat(
            Stream.of(new Caseless("a"), List.of(Locale.ROOT), new byte[1]).map(ElementHash::tagOf))
        .containsOnly(ElementTag.NONE);
  }

  @Test
  void regularElementsFillTheBucketsEvenly() {
    List<IntFunction<Object>> kinds =
        List.of(i -> i, i -> (long) i << 32, i -> "page-" + i, i -> new Point(i / 320, i % 320));
    for (IntFunction<Object> kind : kinds) {
      int[] sizes = new int[SpreadLayout.PARTS];
      IntStream.range(0, 100 * sizes.length)
          .forEach(i -> sizes[SpreadLayout.partOf(0, hashOf(kind.apply(i)))]++);

      assertThat(Arrays.stream(sizes).max().orElseThrow()).isLessThan(150);
    }
  }
}
