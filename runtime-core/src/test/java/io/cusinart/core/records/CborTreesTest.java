package io.cusinart.core.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.cusinart.core.TestSeed;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CborTreesTest {

  private enum Plain {
    A,
    B {
      @Override
      public String toString() {
        return "other";
      }
    }
  }

  private enum Renamed {
    @JsonProperty("a")
    A
  }

  private final Random random = new Random(TestSeed.get());

  private @Nullable Object tree(int depth) {
    return switch (random.nextInt(depth == 0 ? 9 : 14)) {
      case 0 -> null;
      case 1 -> "ü".repeat(random.nextInt(1 << random.nextInt(14)));
      case 2 -> random.nextBoolean();
      case 3 -> random.nextInt() >> random.nextInt(32);
      case 4 -> random.nextLong() >> random.nextInt(64);
      case 5 -> Double.longBitsToDouble(random.nextLong());
      case 6 -> new byte[random.nextInt(1 << random.nextInt(15))];
      case 7 -> leaf(List.<Enum<?>>of(Plain.A, Plain.B, Renamed.A).get(random.nextInt(3)));
      case 8 ->
          List.<Object>of(1.5f, Double.NaN, BigInteger.TEN.pow(30), Duration.ofMillis(5))
              .get(random.nextInt(4));
      case 9, 10 -> {
        var list = new ArrayList<@Nullable Object>();
        IntStream.range(0, random.nextInt(4)).forEach(_ -> list.add(tree(depth - 1)));
        yield list;
      }
      default -> {
        var map = new LinkedHashMap<String, @Nullable Object>();
        random.ints(random.nextInt(4)).forEach(key -> map.put("" + key, tree(depth - 1)));
        yield map;
      }
    };
  }

  private static TypedLeaf leaf(Enum<?> constant) {
    return new TypedLeaf(constant, LeafValues.TYPES.constructType(constant.getDeclaringClass()));
  }

  /** Returns a text with the values and classes of all nodes. */
  private static String describe(@Nullable Object node) {
    return switch (node) {
      case null -> "null";
      case byte[] bytes -> HexFormat.of().formatHex(bytes);
      case Map<?, ?> map -> map.keySet() + describe(map.values());
      case Collection<?> list ->
          list.getClass() + " " + list.stream().map(CborTreesTest::describe).toList();
      default -> node.getClass() + " " + node;
    };
  }

  private static String outcomeOf(Callable<@Nullable Object> parsing) throws Exception {
    try {
      return describe(parsing.call());
    } catch (IOException _) {
      return "malformed";
    }
  }

  private static void assertParsedAsByTheMapper(byte[] bytes) throws Exception {
    assertThat(outcomeOf(() -> CborTrees.parse(bytes)))
        .isEqualTo(outcomeOf(() -> CborMapper.INSTANCE.readValue(bytes, Object.class)));
  }

  @Test
  void bytesAndTreesEqualThoseOfTheMapperAlsoAfterDamage() throws Exception {
    for (int i = 0; i < 3_000; i++) {
      Object tree = tree(3);
      byte[] bytes = CborTrees.serialize(tree);

      assertThat(bytes).isEqualTo(CborMapper.INSTANCE.writeValueAsBytes(tree));
      assertParsedAsByTheMapper(bytes);
      assertParsedAsByTheMapper(Arrays.copyOf(bytes, random.nextInt(bytes.length)));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      assertParsedAsByTheMapper(bytes);
    }
  }

  @Test
  void deepNestingIsMalformed() {
    byte[] lists = new byte[100_000];
    Arrays.fill(lists, (byte) 0x81);

    assertThatThrownBy(() -> CborTrees.parse(lists)).isInstanceOf(IOException.class);
  }
}
