package io.cusinart.core.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * Encodes frames as {@code u32 length, u8 kind and compression, body}. A compressed body is
 * preceded by its original length, a {@code u32}. Not thread-safe.
 */
final class FrameEncoder {

  /**
   * Maximum size of a body before compression, which bounds the memory a frame makes the receiver
   * allocate.
   */
  static final int MAX_BODY = 128 * 1_024;

  /**
   * Preferred size of a body. A larger size has no advantage, and a smaller one lets other messages
   * overtake sooner.
   */
  static final int TARGET_BODY = 64 * 1_024;

  static final int LENGTH_BYTES = 4;
  static final int HEADER_BYTES = LENGTH_BYTES + 1;
  static final int COMPRESSED_HEADER_BYTES = HEADER_BYTES + 4;
  static final int COMPRESSION_SHIFT = 6;
  static final int KIND_MASK = (1 << COMPRESSION_SHIFT) - 1;

  /** The number of bytes at the end of a body that are tried before the whole body. */
  private static final int SAMPLE_BYTES = 4 * 1_024;

  private final CompressionStrategy compression;
  private final int compressAbove;

  /** True if compression has not made the last body shorter, as with images and archives. */
  private boolean incompressible;

  /**
   * Creates an encoder that compresses bodies of more than {@code compressAbove} bytes, if that
   * makes them shorter.
   */
  FrameEncoder(CompressionStrategy compression, int compressAbove) {
    this.compression = compression;
    this.compressAbove = compressAbove;
  }

  /** Allocates a frame and writes its header; the caller appends the body. */
  static ByteBuf begin(ByteBufAllocator allocator, FrameKind kind, int expectedBytes) {
    ByteBuf frame = allocator.directBuffer(HEADER_BYTES + expectedBytes);
    return frame.writeInt(0).writeByte(kind.number);
  }

  /** Encodes a frame whose body is a text, cut to 1,000 characters. */
  static ByteBuf text(ByteBufAllocator allocator, FrameKind kind, String text) {
    ByteBuf frame = begin(allocator, kind, text.length());
    frame.writeCharSequence(cut(text), StandardCharsets.UTF_8);
    return end(frame);
  }

  private static String cut(String text) {
    return text.substring(0, Math.min(text.length(), 1_000));
  }

  static int bodyBytes(ByteBuf frame) {
    return frame.readableBytes() - HEADER_BYTES;
  }

  /** Completes an uncompressed frame by setting its length. */
  static ByteBuf end(ByteBuf frame) {
    return frame.setInt(frame.readerIndex(), frame.readableBytes() - LENGTH_BYTES);
  }

  /**
   * Completes a frame, compressing it if that makes it shorter. After an incompressible body, a
   * sample must get shorter first, because an attempt costs more than a copy. Releases {@code
   * frame} if it returns another buffer.
   */
  ByteBuf end(ByteBufAllocator allocator, ByteBuf frame) {
    int body = bodyBytes(frame);
    if (body <= compressAbove || compression == CompressionStrategy.NONE) {
      return end(frame);
    }
    ByteBuf compressed = Unpooled.EMPTY_BUFFER;
    try {
      if (incompressible && body > SAMPLE_BYTES && !hasCompressibleSample(allocator, frame)) {
        return end(frame);
      }
      compressed =
          allocator.directBuffer(COMPRESSED_HEADER_BYTES + compression.maxCompressedBytes(body));
      int kind = frame.getByte(frame.readerIndex() + LENGTH_BYTES);
      compressed.writeInt(0).writeByte(kind | compression.number() << COMPRESSION_SHIFT);
      compression.append(
          frame.slice(frame.readerIndex() + HEADER_BYTES, body), compressed.writeInt(body));
    } catch (RuntimeException | Error broken) {
      compressed.release();
      frame.release();
      throw broken;
    }
    boolean smaller = compressed.readableBytes() < frame.readableBytes();
    incompressible = !smaller;
    (smaller ? frame : compressed).release();
    return end(smaller ? compressed : frame);
  }

  private boolean hasCompressibleSample(ByteBufAllocator allocator, ByteBuf frame) {
    ByteBuf compressed = allocator.directBuffer(compression.maxCompressedBytes(SAMPLE_BYTES));
    try {
      compression.append(frame.slice(frame.writerIndex() - SAMPLE_BYTES, SAMPLE_BYTES), compressed);
      return compressed.readableBytes() < SAMPLE_BYTES;
    } finally {
      compressed.release();
    }
  }
}
