package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.io.Output;
import com.sun.management.ThreadMXBean;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Large strings and arrays have Kryo's bytes, and are encoded with few allocations. */
final class LargeValuesTest {

  private static final int MEGABYTE = 1_000_000;
  private static final int MAX_BYTES = 16 * MEGABYTE;

  private final UserObjectCodec codec = Codecs.create(Codecs.MAX_DEPTH, MAX_BYTES);
  private final Random random = new Random(TestSeed.get());

  private static void assertWrittenAsByKryo(Consumer<Output> write) {
    var kryo = new Output(64, -1);
    var own = new AsciiOutput(MAX_BYTES);
    // The second round finds a buffer that has grown.
    for (int round = 0; round < 2; round++) {
      write.accept(kryo);
      write.accept(own);
    }
    assertThat(Arrays.mismatch(own.toBytes(), kryo.toBytes())).isEqualTo(-1);
  }

  private static long allocatedBy(Runnable action) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    action.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  /** Returns ASCII text in which one of {@code odds} characters is any other, on average. */
  private String text(int length, int odds) {
    var chars = new char[length];
    for (int i = 0; i < length; i++) {
      int bound = random.nextInt(odds) == 0 ? 1 << random.nextInt(8, 17) : 0x80;
      chars[i] = (char) random.nextInt(bound);
    }
    return new String(chars);
  }

  @Test
  void longStringsAreEncodedAsByKryoAndDecodedEqual() {
    for (int odds : List.of(1, 10, 5_000, Integer.MAX_VALUE)) {
      for (int extra : List.of(-1, 0, 1, random.nextInt(10_000))) {
        String text = text(LongStrings.MIN_LENGTH + extra, odds);
        List<String> texts = List.of(text, text + "é", "😀" + text + "\uD83D", "end");

        assertWrittenAsByKryo(output -> texts.forEach(output::writeString));
        assertThat(texts.equals(codec.decode(codec.pack(texts)))).isTrue();
      }
    }
  }

  @Test
  void longStringThatIsCutOffIsRefused() {
    byte[] whole = codec.encode("é".repeat(LongStrings.MIN_LENGTH) + "あ");

    for (int missing = 1; missing <= 5; missing++) {
      var cut = new Payload(whole, 0, whole.length - missing);
      assertThatThrownBy(() -> codec.decode(cut)).isInstanceOf(RuntimeFailure.Invalid.class);
    }
  }

  @Test
  void arraysOfAnyLengthAreEncodedAsByKryo() {
    for (int length : List.of(1, 100, 200, 40_000)) {
      // Random bits include NaNs with payloads.
      double[] doubles = random.longs(length).mapToDouble(Double::longBitsToDouble).toArray();
      var floats = new float[length];
      var shorts = new short[length];
      for (int i = 0; i < length; i++) {
        floats[i] = Float.intBitsToFloat(random.nextInt());
        shorts[i] = (short) random.nextInt();
      }
      char[] chars = text(length, 1).toCharArray();

      assertWrittenAsByKryo(output -> {
        output.writeFloats(floats, 0, length);
        output.writeDoubles(doubles, 0, length);
        output.writeShorts(shorts, 0, length);
        output.writeChars(chars, 0, length);
      });
      Object[] arrays = {floats, doubles, shorts, chars};
      assertThat(Arrays.deepEquals((Object[]) codec.decode(codec.pack(arrays)), arrays)).isTrue();
    }
  }

  @Test
  void aMegabyteOfAnyShapeIsEncodedWithOneLargeAllocation() {
    Map<String, Object> values =
        Map.of(
            "bytes",
            new byte[MEGABYTE],
            "floats",
            new float[MEGABYTE / Float.BYTES],
            "doubles",
            new double[MEGABYTE / Double.BYTES],
            "ASCII",
            "a".repeat(MEGABYTE),
            "other text",
            "é".repeat(MEGABYTE / 2),
            "both",
            List.of(new byte[MEGABYTE / 2], "a".repeat(MEGABYTE / 2)),
            "several arrays",
            new ArrayList<>(Collections.nCopies(10, new byte[MEGABYTE / 10])));

    values.forEach((name, value) -> {
      UserObjectCodec own = Codecs.create(Codecs.MAX_DEPTH, MAX_BYTES);
      Payload first = own.pack(value);

      long allocated = allocatedBy(() -> own.pack(value));

      assertThat(allocated).as(name).isLessThan(first.size() * 5L / 4);
    });
  }

  @Test
  void manyLargeArraysDoNotCopyTheBufferOnceForEach() {
    List<byte[]> arrays = IntStream.range(0, 100).mapToObj(_ -> new byte[100_000]).toList();
    var _ = codec.pack(List.of());

    assertThat(allocatedBy(() -> codec.pack(arrays))).isLessThan(50L * MEGABYTE);
  }

  @Test
  void largeValuesBeyondTheLimitAreRefusedWithTheirSize() {
    UserObjectCodec small = Codecs.create(Codecs.MAX_DEPTH, 200_000);

    assertThat(small.pack("a".repeat(199_996)).size()).isEqualTo(200_000);
    assertThatThrownBy(() -> small.pack("é".repeat(150_000))).hasMessageContaining("300004 bytes");
    assertThatThrownBy(() -> small.pack(new float[50_000])).hasMessageContaining("200004 bytes");
  }
}
