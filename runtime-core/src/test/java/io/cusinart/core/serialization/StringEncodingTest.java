package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.TestSeed;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests the encoding of strings, which are copied as a whole if they are ASCII. */
final class StringEncodingTest {

  /**
   * Characters by kind: ASCII, Latin-1, other characters of two bytes, surrogates, and the
   * replacement character.
   */
  private static final char[][] LETTERS = {
    {'a', '~', 0, 0x7F, '?'},
    {0x80, 'ß', 0xFF},
    {0x100, 0x0161, 'あ', 0x20AC},
    {0xD83D, 0xDE00},
    {0xFFFD}
  };

  private final UserObjectCodec codec = Codecs.allowing();

  /** Returns mostly ASCII text, with other characters at random positions. */
  private static String text(Random random) {
    var text = new StringBuilder();
    int kinds = 1 + random.nextInt(LETTERS.length);
    int odds = 1 + random.nextInt(100);
    for (int i = random.nextInt(random.nextInt(10) == 0 ? 20_000 : 150); i > 0; i--) {
      char[] letters = LETTERS[random.nextInt(odds) == 0 ? random.nextInt(kinds) : 0];
      text.append(letters[random.nextInt(letters.length)]);
    }
    return text.toString();
  }

  /**
   * Fails if AsciiOutput does not compare the copied bytes with the text, if GuardedInput accepts
   * characters that the JDK has replaced, or if either leaves its position wrong.
   */
  @Test
  void anyStringIsEncodedAsByKryoAndDecodedEqual() {
    long seed = TestSeed.get();
    var random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      String text = text(random);
      byte[] bytes = codec.encode(text);
      var kryo = new Output(64, -1);
      kryo.writeVarInt(1 + 4, true);
      kryo.writeString(text);

      assertThat(bytes).as("seed %d, text %d", seed, i).isEqualTo(kryo.toBytes());
      assertThat(codec.decode(bytes)).as("seed %d, text %d", seed, i).isEqualTo(text);
    }
  }
}
