package io.cusinart.core.internal.results;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Puts the name of a job before the encoded value of a stored result, in the format of {@code
 * docs/internals/protocols/results.md}. Stateless.
 */
public final class NamedResults {

  /** The encoding of null, which nothing follows in a result without a name. */
  private static final byte MARKER = 0;

  private static final int HEADER_BYTES = 1 + Short.BYTES;

  /** The 100 characters of a job's name take at most three bytes each. */
  private static final int MAX_NAME_BYTES = 300;

  private NamedResults() {}

  /** Returns the bytes to store for a job and an encoded value. */
  static byte[] join(String job, byte[] value) {
    byte[] name = job.getBytes(UTF_8);
    return ByteBuffer.allocate(HEADER_BYTES + name.length + value.length)
        .put(MARKER)
        .putShort((short) name.length)
        .put(name)
        .put(value)
        .array();
  }

  /** Returns the name of the job that has stored a result, if the result has one. */
  public static Optional<String> jobOf(byte[] stored) {
    int start = startOfValue(stored);
    return start == 0
        ? Optional.empty()
        : Optional.of(new String(stored, HEADER_BYTES, start - HEADER_BYTES, UTF_8));
  }

  /** Returns the encoded value of a result. */
  public static byte[] valueOf(byte[] stored) {
    int start = startOfValue(stored);
    return start == 0 ? stored : Arrays.copyOfRange(stored, start, stored.length);
  }

  /** Returns the size of a result without its name. */
  public static int valueBytesOf(byte[] stored) {
    return stored.length - startOfValue(stored);
  }

  private static int startOfValue(byte[] stored) {
    if (stored.length <= HEADER_BYTES || stored[0] != MARKER) {
      return 0;
    }
    int nameBytes = ByteBuffer.wrap(stored).getShort(1);
    int start = HEADER_BYTES + nameBytes;
    return nameBytes > 0 && nameBytes <= MAX_NAME_BYTES && start < stored.length ? start : 0;
  }
}
