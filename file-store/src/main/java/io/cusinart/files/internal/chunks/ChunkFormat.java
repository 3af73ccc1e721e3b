package io.cusinart.files.internal.chunks;

import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The layout of a chunk's file: a signature with the version, a table with a CRC32C for each frame,
 * and the bytes. A checksum also covers the id and the position, so that it detects misplaced data.
 */
final class ChunkFormat {

  private static final long SIGNATURE = 0x4355_5343_484E_4B01L; // "CUSCHNK", version 1
  private static final int FRAME = ChunkStore.FRAME_BYTES;

  static final int HEADER_BYTES = Long.BYTES + ChunkLocation.MAX_BYTES / FRAME * Integer.BYTES;

  private ChunkFormat() {}

  static void write(FileChannel file, ChunkId id, int offset, byte[] block) throws IOException {
    var sums = ByteBuffer.allocate(Long.BYTES + Math.ceilDiv(block.length, FRAME) * Integer.BYTES);
    if (offset == 0) {
      sums.putLong(SIGNATURE);
    }
    for (int at = 0; at < block.length; at += FRAME) {
      sums.putInt(checksum(id, offset + at, block, at));
    }
    writeFully(file, sums.flip(), offset == 0 ? 0 : slotOf(offset));
    writeFully(file, ByteBuffer.wrap(block), HEADER_BYTES + offset);
  }

  /** Returns bytes of the chunk; empty if the frames that contain them are not intact. */
  static Optional<byte[]> read(FileChannel file, ChunkId id, int offset, int length)
      throws IOException {
    int from = offset / FRAME * FRAME;
    long to =
        Math.min((long) Math.ceilDiv(offset + length, FRAME) * FRAME, file.size() - HEADER_BYTES);
    if (to < offset + length) {
      return Optional.empty();
    }
    var header = ByteBuffer.allocate(HEADER_BYTES);
    var frames = new byte[(int) to - from];
    readFully(file, header, 0);
    readFully(file, ByteBuffer.wrap(frames), HEADER_BYTES + from);
    boolean intact = header.getLong(0) == SIGNATURE;
    for (int at = 0; intact && at < frames.length; at += FRAME) {
      intact = header.getInt(slotOf(from + at)) == checksum(id, from + at, frames, at);
    }
    if (!intact) {
      return Optional.empty();
    }
    return Optional.of(
        frames.length == length
            ? frames
            : Arrays.copyOfRange(frames, offset - from, offset - from + length));
  }

  private static int slotOf(int offset) {
    return Long.BYTES + offset / FRAME * Integer.BYTES;
  }

  private static int checksum(ChunkId id, int offset, byte[] bytes, int at) {
    var sum = new CRC32C();
    sum.update(
        ByteBuffer.allocate(3 * Long.BYTES + Integer.BYTES)
            .putLong(id.directory())
            .putLong(id.serial())
            .putLong(id.nonce())
            .putInt(offset)
            .flip());
    sum.update(bytes, at, Math.min(FRAME, bytes.length - at));
    return (int) sum.getValue();
  }

  private static void writeFully(FileChannel file, ByteBuffer bytes, int at) throws IOException {
    while (bytes.hasRemaining()) {
      file.write(bytes, (long) at + bytes.position());
    }
  }

  private static void readFully(FileChannel file, ByteBuffer bytes, int at) throws IOException {
    while (bytes.hasRemaining()) {
      if (file.read(bytes, (long) at + bytes.position()) < 0) {
        throw new EOFException();
      }
    }
  }
}
