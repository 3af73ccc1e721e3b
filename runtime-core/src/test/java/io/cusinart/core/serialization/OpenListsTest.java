package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Models.Box;
import io.cusinart.api.DistributedComputation;
import io.cusinart.core.TestSeed;
import io.cusinart.core.internal.handles.ListEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OpenListsTest {

  private final UserObjectCodec codec = Codecs.create(Codecs.MAX_DEPTH, 4 << 20);
  private final UserObjectCodec shipped = codec.forLoader(getClass().getClassLoader());

  /** Returns an ordinary object, which only a graph can contain. */
  private static Box box() {
    return new Box("box", null);
  }

  private static List<?> take(UserObjectCodec codec, ListEncoder lists, int list) {
    return (List<?>) requireNonNull(codec.decode(lists.take(list).orElseThrow().bytes()));
  }

  @Test
  void interleavedListsHaveTheBytesOfListsThatAreEncodedWhole() {
    var random = new Random(TestSeed.get());
    DistributedComputation<Integer, Integer> lambda = (x, _) -> x;
    List<List<Object>> whole = Stream.<List<Object>>generate(ArrayList::new).limit(3).toList();
    try (ListEncoder lists = codec.listWriter(whole.size())) {
      for (int i = 0; i < 3_000; i++) {
        int list = random.nextInt(whole.size());
        Object element = i % 20 == 0 ? lambda : RandomValues.value(random, 3);
        whole.get(list).add(element);
        assertThat(lists.tryAdd(list, element)).isTrue();
        if (random.nextInt(100) == 0) {
          Payload expected = codec.pack(whole.get(list));
          ListEncoder.Encoded encoded = lists.take(list).orElseThrow();

          assertThat(encoded.bytes()).as("seed %d", TestSeed.get()).isEqualTo(expected.bytes());
          assertThat(encoded.unordered()).isEqualTo(expected.captures().unordered());
          whole.get(list).clear();
        }
      }
    }
  }

  @Test
  void aGraphKeepsEachStateOfAReusedObjectAndNamesItsClassOnce() {
    var box = box();
    box.next = box;
    try (ListEncoder lists = shipped.listWriter(2)) {
      for (int i = 0; i < 400; i++) {
        box.content = i;
        assertThat(lists.tryAdd(i % 2, box)).isTrue();
      }

      assertThat(lists.sizeOf(0)).isLessThan(200 * 20);
      assertThat(take(shipped, lists, 1).stream().map(Box.class::cast).toList())
          .allSatisfy(each -> assertThat(each.next).isSameAs(each))
          .map(each -> each.content)
          .isEqualTo(IntStream.range(0, 200).mapToObj(i -> 2 * i + 1).toList());
    }
  }

  @Test
  void aTreeRefusesAnOrdinaryObjectButAGraphTakesAnyElement() {
    var random = new Random(TestSeed.get());
    var others = new ArrayList<@Nullable Object>();
    others.add(null);
    Stream.generate(() -> RandomValues.value(random, 3)).limit(300).forEach(others::add);
    try (ListEncoder lists = shipped.listWriter(1)) {
      assertThat(lists.tryAdd(0, "tree")).isTrue();
      assertThat(lists.tryAdd(0, List.of(Set.of(1), box()))).isFalse();
      assertThat(take(shipped, lists, 0)).isEqualTo(List.of("tree"));

      assertThat(lists.tryAdd(0, box())).isTrue();
      others.forEach(each -> assertThat(lists.tryAdd(0, each)).isTrue());
      assertThat(take(shipped, lists, 0).subList(1, others.size() + 1)).isEqualTo(others);
    }
  }

  @Test
  void aListEndsBeforeItExceedsTheSizeOfAValue() {
    UserObjectCodec small = Codecs.create(Codecs.MAX_DEPTH, 1_024);
    for (UserObjectCodec each : List.of(small, small.forLoader(getClass().getClassLoader()))) {
      var box = box();
      box.content = new byte[100];
      Object element = each.equals(small) ? box.content : box;
      try (ListEncoder lists = each.listWriter(1)) {
        long added = Stream.generate(() -> lists.tryAdd(0, element)).takeWhile(ok -> ok).count();

        assertThat(added).isBetween(6L, 10L);
        assertThat(take(each, lists, 0)).hasSize((int) added);
        assertThat(lists.tryAdd(0, new byte[1_024])).isFalse();
        assertThat(lists.take(0)).isEmpty();
      }
    }
  }
}
