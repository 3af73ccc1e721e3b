package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Models.Box;
import io.cusinart.core.TestSeed;
import io.cusinart.core.internal.handles.ListEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CommonObjectsTest {

  private static final int COUNT = 100;

  private final UserObjectCodec codec =
      Codecs.create(Codecs.MAX_DEPTH, 16 << 20).forLoader(getClass().getClassLoader());

  private byte[] encode(IntFunction<Object> elementAt) {
    try (ListEncoder lists = codec.listWriter(1)) {
      for (int i = 0; i < COUNT; i++) {
        assertThat(lists.tryAdd(0, elementAt.apply(i))).isTrue();
      }
      return lists.take(0).orElseThrow().bytes();
    }
  }

  private List<?> decode(byte[] list) {
    return (List<?>) requireNonNull(codec.decode(list));
  }

  @Test
  void aLargeObjectOfAllElementsIsEncodedOnce() {
    var prices = new HashMap<Integer, Box>();
    IntStream.range(0, 500).forEach(i -> prices.put(i, new Box("price", i)));
    for (Object table : List.of(new byte[16_000], "x".repeat(16_000), prices)) {
      assertThat(encode(i -> Map.entry(i, new Box("trip", table))))
          .hasSizeLessThan(codec.pack(table).size() + 40 * COUNT);
    }
  }

  @Test
  void childrenThatReferToTheirParentAreEncodedOnce() {
    var children = new ArrayList<Box>();
    IntStream.range(0, COUNT).forEach(i -> children.add(new Box("child " + i, children)));

    assertThat(encode(children::get)).hasSizeLessThan(codec.pack(children).size() + 4 * COUNT);
  }

  @Test
  void equalSmallOrReusedObjectsRemainCopies() {
    byte[] small = new byte[100];
    byte[] buffer = new byte[1_000];
    var reused = new Box("reused", buffer);
    List<IntFunction<Object>> producers =
        List.of(
            _ -> new Box("equal", new byte[1_000]),
            _ -> new Box("x".repeat(1_000), small),
            _ -> reused,
            i -> {
              buffer[0] = (byte) Math.min(i, 1);
              return new Box("refilled", buffer);
            });
    for (IntFunction<Object> producer : producers) {
      List<?> decoded = decode(encode(producer));

      assertThat(decoded.stream().map(each -> ((Box) each).content).distinct()).hasSize(COUNT);
    }
  }

  @Test
  void eachElementOfAChangingGraphArrivesInTheStateThatItHad() {
    var random = new Random(TestSeed.get());
    for (int round = 0; round < 200; round++) {
      List<Box> boxes =
          Stream.generate(() -> new Box("box", new byte[random.nextInt(3) * 300]))
              .limit(12)
              .toList();
      var expected = new ArrayList<byte[]>();
      byte[] list =
          encode(i -> {
            if (i == 0 || random.nextInt(20) == 0) {
              changeSome(boxes, i == 0 ? 12 : 1, random);
            }
            Object element =
                random.nextBoolean()
                    ? pick(boxes, random)
                    : List.of(pick(boxes, random), i, pick(boxes, random));
            expected.add(codec.pack(element).bytes());
            return element;
          });

      assertThat(decode(list).stream().map(each -> codec.pack(each).bytes()))
          .as("seed %s, round %s", TestSeed.get(), round)
          .containsExactlyElementsOf(expected);
    }
  }

  private static void changeSome(List<Box> boxes, int count, Random random) {
    for (int i = 0; i < count; i++) {
      Box changed = pick(boxes, random);
      switch (random.nextInt(4)) {
        case 0 -> random.nextBytes((byte[]) requireNonNull(changed.content));
        case 1 -> changed.content = pick(boxes, random).content;
        default -> changed.next = pick(boxes, random);
      }
    }
  }

  private static Box pick(List<Box> boxes, Random random) {
    return boxes.get(random.nextInt(boxes.size()));
  }
}
