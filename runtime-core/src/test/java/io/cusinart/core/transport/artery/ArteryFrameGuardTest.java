package io.cusinart.core.transport.artery;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Fuzz;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ArteryFrameGuardTest {

  private static final int MAX_BYTES = 300;
  private static final String HEADER = "414b4b4101";

  private static void read(byte[] bytes, int split) throws SSLException {
    var frames = new ArteryFrameGuard(MAX_BYTES);
    frames.read(ByteBuffer.wrap(bytes, 0, split));
    frames.read(ByteBuffer.wrap(bytes, split, bytes.length - split));
  }

  private static byte[] hex(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  /** The lengths are little-endian: 300, 0 and 2. */
  @Test
  void arteryFramesUpToTheLimitPassHoweverTheyAreSplit() {
    byte[] bytes = hex(HEADER + "2c010000" + "ff".repeat(300) + "00000000" + "02000000" + "ffff");

    for (int split = 0; split <= bytes.length; split++) {
      int at = split;
      assertThatCode(() -> read(bytes, at)).as("split at %d", split).doesNotThrowAnyException();
    }
  }

  @Test
  void arteryFrameBeyondTheLimitIsRejectedOnceItsLengthIsRead() {
    assertThatThrownBy(() -> read(hex(HEADER + "2d010000"), 6))
        .isInstanceOf(SSLException.class)
        .hasMessage("a frame of 301 bytes; 300 are allowed");
    assertThatThrownBy(() -> read(hex(HEADER + "01000000" + "00" + "ffffff7f"), 6))
        .hasMessage("a frame of 2147483647 bytes; 300 are allowed");
    assertThatThrownBy(() -> read(hex(HEADER + "ffffffff"), 0))
        .hasMessage("a frame of 4294967295 bytes; 300 are allowed");
  }

  private static Fuzz frames() {
    return Fuzz.of("artery", SSLException.class, input -> read(input, input.length / 2));
  }

  @Test
  void randomArteryFramesPassOrAreRejected() throws Exception {
    frames().quickly();
  }

  @Test
  @Tag("long")
  void millionRandomArteryFramesPassOrAreRejected() throws Exception {
    frames().longer();
  }
}
