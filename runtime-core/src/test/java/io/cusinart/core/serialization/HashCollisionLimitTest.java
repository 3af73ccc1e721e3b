package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which keys with equal hash codes are accepted. */
final class HashCollisionLimitTest {
  private static final List<Long> DIAGONAL =
      LongStream.range(0, 2_000).mapToObj(i -> i << 32 | i).toList();

  private final UserObjectCodec codec = Codecs.allowing();

  /** A key whose order does not distinguish it from others. */
  private record Tied(long id) implements Comparable<Tied> {
    @Override
    public int compareTo(Tied other) {
      return Boolean.compare(id < 0, other.id < 0);
    }
  }

  @Test
  void comparableKeysAreAccepted() {
    var cells = new HashMap<Long, Integer>();
    DIAGONAL.forEach(key -> cells.put(key, 1));
    var withOthers = new HashSet<@Nullable Object>(DIAGONAL);
    withOthers.add(null);
    withOthers.add(0);

    for (Object table :
        List.of(
            cells,
            new ConcurrentHashMap<>(cells),
            Map.copyOf(cells),
            Set.copyOf(DIAGONAL),
            withOthers)) {
      assertThat(table.equals(codec.decode(codec.encode(table))))
          .as("%s", table.getClass())
          .isTrue();
    }
  }

  @Test
  void keysThatATreeCannotOrderAreRefused() {
    Object[] mixed =
        Stream.concat(DIAGONAL.stream(), DIAGONAL.stream().map(Double::longBitsToDouble)).toArray();
    Object[] tied = DIAGONAL.stream().map(Tied::new).toArray();

    for (Object[] keys : List.of(mixed, tied)) {
      assertThatThrownBy(() -> HashCollisionLimit.check(keys))
          .hasMessageContaining("more than 1000 keys with one hash code");
    }
  }
}
