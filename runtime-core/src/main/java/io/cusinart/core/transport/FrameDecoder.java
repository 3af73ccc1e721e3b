package io.cusinart.core.transport;

import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Decodes bytes into {@link TransportFrame}s. A length is checked as soon as it arrives, before
 * anything is allocated for the frame.
 *
 * <p>An uncompressed {@code MORE} frame that arrives in several reads becomes several shorter ones.
 * Their receiver concatenates them anyway, so collecting the frame first would copy it needlessly.
 */
final class FrameDecoder extends ByteToMessageDecoder {

  /**
   * The first four bytes of a connection, "CUS" and the version, which tell a node from other
   * clients.
   */
  static final int PREFACE = 'C' << 24 | 'U' << 16 | 'S' << 8 | 1;

  private boolean prefaceExpected;
  private boolean failed;

  /** Number of bytes that an incomplete frame still needs; 0 if no such length is known. */
  private int missingBytes;

  /** Number of bytes of the current {@code MORE} frame that have not been passed on yet. */
  private int partBytes;

  /** Creates a decoder. Only inbound connections begin with the preface. */
  FrameDecoder(boolean prefaceExpected) {
    this.prefaceExpected = prefaceExpected;
    setCumulator(FrameDecoder::append);
  }

  /**
   * Completes an incomplete frame separately, so that the frames after it are decoded in place.
   * Netty would copy all received bytes to the end of the incomplete frame.
   */
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    if (message instanceof ByteBuf in && missingBytes > 0 && missingBytes < in.readableBytes()) {
      try {
        super.channelRead(context, in.readRetainedSlice(missingBytes));
      } catch (Exception | Error broken) {
        in.release();
        throw broken;
      }
    }
    super.channelRead(context, message);
  }

  /**
   * Appends received bytes to an incomplete frame. Growing its buffer would also copy the frames
   * that were already decoded. A slice cannot grow, so Netty copies only its bytes to a new buffer.
   */
  private static ByteBuf append(ByteBufAllocator allocator, ByteBuf incomplete, ByteBuf in) {
    boolean mustGrow =
        incomplete.isReadable() && in.readableBytes() > incomplete.maxFastWritableBytes();
    return MERGE_CUMULATOR.cumulate(allocator, mustGrow ? incomplete.slice() : incomplete, in);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (failed) {
      in.skipBytes(in.readableBytes());
      return;
    }
    // The flag is cleared only if decoding succeeds. Bytes after an error are meaningless and are
    // ignored, so that the error is reported only once.
    failed = true;
    decodeNext(context, in, out);
    failed = false;
  }

  private void decodeNext(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (prefaceExpected) {
      if (in.readableBytes() < Integer.BYTES) {
        return;
      }
      int preface = in.readInt();
      if (preface != PREFACE) {
        throw new ProtocolFailure(
            "it starts with %08x, not with the preface of this protocol version"
                .formatted(preface));
      }
      prefaceExpected = false;
    }
    if (partBytes > 0) {
      int arrived = Math.min(partBytes, in.readableBytes());
      partBytes -= arrived;
      out.add(new TransportFrame(FrameKind.MORE, in.readRetainedSlice(arrived)));
    } else if (in.readableBytes() >= FrameEncoder.HEADER_BYTES) {
      decodeFrame(context, in, out);
    }
  }

  private void decodeFrame(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    long length = in.getUnsignedInt(in.readerIndex());
    int first = in.getUnsignedByte(in.readerIndex() + FrameEncoder.LENGTH_BYTES);
    int compression = first >> FrameEncoder.COMPRESSION_SHIFT;
    int most = 1 + FrameEncoder.MAX_BODY;
    if (length < 1 || length > most) {
      throw new ProtocolFailure("a frame of %d bytes; 1 to %d are allowed".formatted(length, most));
    }
    FrameKind kind = FrameKind.of(first & FrameEncoder.KIND_MASK);
    missingBytes = Math.max(0, FrameEncoder.LENGTH_BYTES + (int) length - in.readableBytes());
    if (missingBytes > 0) {
      if (kind == FrameKind.MORE && compression == 0) {
        in.skipBytes(FrameEncoder.HEADER_BYTES);
        partBytes = (int) length - 1;
        missingBytes = 0;
      }
      return;
    }
    in.skipBytes(FrameEncoder.HEADER_BYTES);
    ByteBuf body = in.readSlice((int) length - 1);
    out.add(
        new TransportFrame(
            kind,
            compression == 0
                ? body.retain()
                : restore(context, body, CompressionStrategy.of(compression))));
  }

  private static ByteBuf restore(
      ChannelHandlerContext context, ByteBuf body, CompressionStrategy compression) {
    if (body.readableBytes() < Integer.BYTES) {
      throw new ProtocolFailure("a compressed frame without its length");
    }
    long original = body.readUnsignedInt();
    if (original > FrameEncoder.MAX_BODY) {
      throw new ProtocolFailure(
          "a compressed frame that would be %d bytes; %d are allowed"
              .formatted(original, FrameEncoder.MAX_BODY));
    }
    ByteBuf restored = context.alloc().directBuffer((int) original, (int) original);
    try {
      compression.restore(body, restored);
      return restored;
    } catch (RuntimeException | Error failed) {
      restored.release();
      throw failed;
    }
  }
}
