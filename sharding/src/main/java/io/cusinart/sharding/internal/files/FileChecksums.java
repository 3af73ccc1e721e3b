package io.cusinart.sharding.internal.files;

import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The CRC-32C of whole files. Stateless. */
final class FileChecksums {

  /** The Castagnoli polynomial, with x^0 in the highest bit. */
  private static final int POLYNOMIAL = 0x82F63B78;

  private static final int X_TO_THE_8 = 1 << 23;
  private static final int BLOCK_BYTES = 256 * 1_024;

  /** A way to read a part of a file. */
  @FunctionalInterface
  interface Content {
    void read(String file, long position, ByteBuffer target) throws IOException;
  }

  private FileChecksums() {}

  /**
   * Returns the checksum of two consecutive parts, since a {@link CRC32C} cannot continue from a
   * stored value. A CRC is linear: appending n bytes multiplies the first checksum by x^(8n) modulo
   * the polynomial, which is computed by repeated squaring.
   */
  static int combine(int first, int second, long secondLength) {
    int shifted = first;
    int power = X_TO_THE_8;
    for (long rest = secondLength; rest != 0; rest >>>= 1) {
      shifted = (rest & 1) == 0 ? shifted : multiply(shifted, power);
      power = multiply(power, power);
    }
    return shifted ^ second;
  }

  private static int multiply(int one, int other) {
    int product = 0;
    int term = other;
    for (int bits = one; bits != 0; bits <<= 1) {
      product ^= bits < 0 ? term : 0;
      term = (term >>> 1) ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
    }
    return product;
  }

  /**
   * Returns whether a file begins with the expected bytes; false if it is unreadable. Blocks.
   *
   * @throws UncheckedIOException if the process has no descriptor for it, which is no damage
   */
  static boolean matches(Content content, String file, FileManifest.Entry expected) {
    var checksum = new CRC32C();
    ByteBuffer block = ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, expected.length()));
    try {
      for (long position = 0; position < expected.length(); position += block.capacity()) {
        block.clear().limit((int) Math.min(block.capacity(), expected.length() - position));
        content.read(file, position, block);
        checksum.update(block.flip());
      }
    } catch (IOException failed) {
      if (DiskFailure.lacksDescriptors(failed)) {
        throw new UncheckedIOException(failed);
      }
      return false;
    }
    return (int) checksum.getValue() == expected.checksum();
  }
}
