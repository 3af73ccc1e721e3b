package io.cusinart.files.internal.s3;

import java.util.stream.LongStream;
import java.util.zip.Checksum;

/** CRC-64/NVME, the default checksum of recent AWS tools, by a table (Sarwate, 1988). */
final class Crc64Nvme implements Checksum {

  static final long REFLECTED_POLYNOMIAL = 0x9A6C_9329_AC4B_C9B5L;
  private static final long[] TABLE = LongStream.range(0, 256).map(Crc64Nvme::divide).toArray();

  private long state = -1;

  private static long divide(long value) {
    long rest = value;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      rest = (rest >>> 1) ^ ((rest & 1) == 0 ? 0 : REFLECTED_POLYNOMIAL);
    }
    return rest;
  }

  @Override
  public void update(int value) {
    state = TABLE[(int) (state ^ value) & 0xFF] ^ (state >>> Byte.SIZE);
  }

  @Override
  public void update(byte[] bytes, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      update(bytes[i]);
    }
  }

  @Override
  public long getValue() {
    return ~state;
  }

  @Override
  public void reset() {
    state = -1;
  }
}
