package io.cusinart.files.internal.text;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses all members of a gzip file (RFC 1952). Zeros between and after them are padding, and
 * any other byte is an error. The JDK's {@code GZIPInputStream} would instead end without an error
 * at the first bytes that are not a whole header. Not thread-safe.
 */
final class GzipDecoder implements BlockStream.Source, AutoCloseable {

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAGIC = 0x8B1F;
  private static final int DEFLATE = 8;
  private static final int HAS_HEADER_CRC = 2;
  private static final int HAS_EXTRA = 4;
  private static final int HAS_NAME = 8;
  private static final int HAS_COMMENT = 16;
  private static final int RESERVED_FLAGS = 0xE0;
  private static final int TIME_AND_SYSTEM_BYTES = 6;

  private final InputStream source;
  private final String name;
  private final ByteBuffer input = ByteBuffer.allocate(BUFFER_BYTES).flip();
  private final ByteBuffer output = ByteBuffer.allocate(BUFFER_BYTES);
  private final Inflater inflater = new Inflater(true);
  private final CRC32 checksum = new CRC32();
  private long inputOffset;
  private boolean inMember;

  /** Creates a decoder of a file, whose name is for messages. */
  GzipDecoder(InputStream source, String name) {
    this.source = source;
    this.name = name;
  }

  @Override
  public Optional<ByteBuffer> nextBlock() throws IOException {
    if (!inMember) {
      if (!skipPadding()) {
        return Optional.empty();
      }
      readHeader();
    }
    requireInput();
    inflater.setInput(input);
    try {
      inflater.inflate(output.clear());
    } catch (DataFormatException damaged) {
      throw invalid("its data is damaged (%s)".formatted(damaged.getMessage()));
    }
    checksum.update(output.array(), 0, output.position());
    if (inflater.finished()) {
      readTrailer();
    }
    return Optional.of(output.flip());
  }

  /** Returns whether anything but zeros follows. */
  private boolean skipPadding() throws IOException {
    while (fill() && input.get(input.position()) == 0) {
      input.get();
    }
    return input.hasRemaining();
  }

  private void readHeader() throws IOException {
    long start = inputOffset + input.position();
    if (readNumber(1) != (MAGIC & 0xFF) || readNumber(1) != MAGIC >> Byte.SIZE) {
      throw new RuntimeFailure.Invalid(
          "%s is gzip, but other data follows at byte %s; store its parts as separate objects"
              .formatted(name, start));
    }
    int method = readNumber(1);
    int flags = readNumber(1);
    if (method != DEFLATE || (flags & RESERVED_FLAGS) != 0) {
      throw invalid("the header of a member is damaged");
    }
    skip(TIME_AND_SYSTEM_BYTES);
    skip((flags & HAS_EXTRA) == 0 ? 0 : readNumber(2));
    for (int texts = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT)); texts > 0; ) {
      texts -= readNumber(1) == 0 ? 1 : 0;
    }
    skip((flags & HAS_HEADER_CRC) == 0 ? 0 : 2);
    inflater.reset();
    checksum.reset();
    inMember = true;
  }

  private void readTrailer() throws IOException {
    if (readNumber(Integer.BYTES) != (int) checksum.getValue()
        || readNumber(Integer.BYTES) != (int) inflater.getBytesWritten()) {
      throw invalid("a member does not match its checksum");
    }
    inMember = false;
  }

  /** Reads a little-endian number. */
  private int readNumber(int bytes) throws IOException {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      requireInput();
      value |= Byte.toUnsignedInt(input.get()) << (Byte.SIZE * i);
    }
    return value;
  }

  private void skip(int bytes) throws IOException {
    for (int i = 0; i < bytes; i++) {
      var _ = readNumber(1);
    }
  }

  /** Holds within compressed data too, since a trailer follows it. */
  private void requireInput() throws IOException {
    if (!fill()) {
      throw invalid("it is cut off");
    }
  }

  private boolean fill() throws IOException {
    if (!input.hasRemaining()) {
      inputOffset += input.limit();
      input.clear().limit(Math.max(0, source.read(input.array())));
    }
    return input.hasRemaining();
  }

  private RuntimeFailure invalid(String cause) {
    return new RuntimeFailure.Invalid(
        "%s is not valid gzip at byte %s: %s; upload it again"
            .formatted(name, inputOffset + input.position(), cause));
  }

  /** Frees the native memory. Does not close the source. */
  @Override
  public void close() {
    inflater.end();
  }
}
