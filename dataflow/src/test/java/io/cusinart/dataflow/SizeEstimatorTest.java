package io.cusinart.dataflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.internal.ConstantList;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SizeEstimatorTest {

  private final SizeEstimator sizes = new SizeEstimator();

  private record Box(long id, Object content) {}

  @SuppressWarnings("UnusedVariable") // The estimator reads the fields.
  private static final class Link {
    @Nullable Link next;
    transient byte[] scratch = new byte[1_000];
  }

  private static final class Bag extends HashMap<String, Object> {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void aLargeArrayCountsWhereverItIs() {
    long[] large = new long[1_000];
    var bag = new Bag();
    bag.put("a", large);
    var bits = new BitSet();
    bits.set(64_000);

    assertThat(
            List.of(
                large,
                new Box(1, new Box(2, large)),
                List.of(large),
                Set.of(large),
                Map.of(1, large),
                Map.entry(1, large),
                Optional.of(large),
                new Object[] {large},
                "x".repeat(8_000),
                bag,
                bits))
        .allSatisfy(each -> assertThat(sizes.sizeOf(each)).isBetween(8_000L, 8_300L));
  }

  @Test
  void aLongCycleIsMeasuredOnceAndWithoutTransientFields() {
    var first = new Link();
    Link last = first;
    for (int i = 1; i < 10_000; i++) {
      last.next = new Link();
      last = last.next;
    }
    last.next = first;

    assertThat(sizes.sizeOf(first)).isBetween(240_000L, 241_000L);
  }

  /** Like the maps of libraries, keeps its data and a cached view in transient fields. */
  private static final class LibraryMap extends AbstractMap<Integer, Object> {
    private final transient Object[] table = {new long[1_000]};
    private transient @Nullable Set<Entry<Integer, Object>> view;

    @Override
    public Set<Entry<Integer, Object>> entrySet() {
      if (view == null) {
        view =
            new AbstractSet<>() {
              @Override
              public Iterator<Entry<Integer, Object>> iterator() {
                throw new AssertionError("a lazy collection would run the program's functions");
              }

              @Override
              public int size() {
                return table.length;
              }
            };
      }
      return view;
    }
  }

  @SuppressWarnings("UnusedVariable") // The estimator reads the fields.
  private static class Restored implements Serializable {
    private static final long serialVersionUID = 1L;
    transient long[] own = new long[1_000];
    final transient long[] table;

    Restored(long[] table) {
      this.table = table;
    }

    private void readObject(ObjectInputStream input) {
      own = new long[1_000];
    }
  }

  private static final class Written extends Restored {
    private static final long serialVersionUID = 1L;

    Written(long[] table) {
      super(table);
    }

    private void writeObject(ObjectOutputStream output) throws IOException {
      output.writeObject(own);
    }
  }

  private List<Long> sizesAfter(int samples, IntFunction<Object> values) {
    return IntStream.range(0, 40)
        .mapToObj(i -> sizes.sizeOf(new Box(i, values.apply(i))))
        .toList()
        .subList(samples, 40);
  }

  @Test
  void aMapOfALibraryCountsOnceWithOrWithoutItsViews() {
    List<Long> estimates =
        sizesAfter(
            1,
            i -> {
              var map = new LibraryMap();
              if (i % 2 == 0) {
                assertThat(map.entrySet().size()).isOne();
              }
              return map;
            });

    assertThat(estimates).containsOnly(estimates.getFirst());
    assertThat(estimates.getFirst()).isBetween(8_000L, 8_300L);
  }

  @Test
  void mostMapsOfAWholePartitionCount() {
    assertThat(sizes.sizeOf(Stream.generate(LibraryMap::new).limit(1_000).toList()))
        .isBetween(7_400_000L, 8_300_000L);
  }

  @Test
  void transientDataCountsUnlessValuesShareIt() {
    var tables = new long[3][10_000];

    assertThat(sizesAfter(1, _ -> new Written(tables[0])))
        .allSatisfy(each -> assertThat(each).isBetween(8_000L, 8_300L));
    assertThat(sizesAfter(16, i -> new Restored(tables[i % 3])))
        .allSatisfy(each -> assertThat(each).isBetween(8_000L, 8_300L));
  }

  private static final class Letters extends ConstantList<String> {
    private static final long serialVersionUID = 1L;

    @Override
    public String get(int index) {
      return "a";
    }

    @Override
    public int size() {
      return 1;
    }
  }

  @Test
  void equalListsHaveOneSizeWhateverTheirRepresentation() {
    var roomy = new ArrayList<String>(1_000);
    roomy.add("a");

    assertThat(List.of(sizes.sizeOf(roomy), sizes.sizeOf(new Letters())))
        .containsOnly(sizes.sizeOf(List.of("a")));
  }
}
