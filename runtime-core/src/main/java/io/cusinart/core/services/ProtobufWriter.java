package io.cusinart.core.services;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the fields of a message in the Protocol Buffers encoding. Not thread-safe.
 *
 * <p>Messages are written directly to the buffer, without the intermediate objects that generated
 * code would create. Default values (0, empty) are left out, as protobuf does.
 *
 * @see <a href="https://protobuf.dev/programming-guides/encoding/">Protocol Buffers: Encoding</a>
 */
public final class ProtobufWriter {

  static final int VARINT = 0;
  static final int FIXED_64 = 1;
  static final int BYTES = 2;
  static final int FIXED_32 = 5;
  static final int TYPE_BITS = 3;

  /** Arrays of at least this size are added to a composite buffer without copying. */
  private static final int MIN_SPLICED_BYTES = 16 * 1_024;

  private final ByteBuf target;

  /** Creates a writer that appends to this buffer. */
  public ProtobufWriter(ByteBuf target) {
    this.target = target;
  }

  /** Writes a non-negative number as a varint, which is short for small values. */
  public ProtobufWriter number(int field, long value) {
    if (value != 0) {
      tagAndVarint(field, VARINT, value);
    }
    return this;
  }

  /** Writes a number in eight bytes. */
  public ProtobufWriter fixed(int field, long value) {
    if (value != 0) {
      tag(field, FIXED_64);
      target.writeLongLE(value);
    }
    return this;
  }

  /** Writes a floating-point number in eight bytes. */
  public ProtobufWriter real(int field, double value) {
    return fixed(field, Double.doubleToRawLongBits(value));
  }

  /** Writes a boolean. */
  public ProtobufWriter flag(int field, boolean value) {
    return number(field, value ? 1 : 0);
  }

  /** Writes a byte array. */
  public ProtobufWriter bytes(int field, byte[] value) {
    return bytes(field, value, 0, value.length);
  }

  /** Writes a part of a byte array. */
  public ProtobufWriter bytes(int field, byte[] array, int offset, int length) {
    if (length > 0) {
      tagAndVarint(field, BYTES, length);
      if (length >= MIN_SPLICED_BYTES && target instanceof CompositeByteBuf whole) {
        splice(Unpooled.wrappedBuffer(array, offset, length), whole);
      } else {
        target.writeBytes(array, offset, length);
      }
    }
    return this;
  }

  /** Appends a component without copying it, after trimming the unused capacity before it. */
  private static void splice(ByteBuf value, CompositeByteBuf whole) {
    whole.capacity(whole.writerIndex());
    whole.addComponent(true, value);
  }

  /** Writes a string in UTF-8. */
  public ProtobufWriter text(int field, String value) {
    if (!value.isEmpty()) {
      tagAndVarint(field, BYTES, ByteBufUtil.utf8Bytes(value));
      target.writeCharSequence(value, StandardCharsets.UTF_8);
    }
    return this;
  }

  /** Writes non-negative numbers as a packed list of varints. */
  public ProtobufWriter numbers(int field, List<Integer> values) {
    if (!values.isEmpty()) {
      nested(field, packed -> values.forEach(value -> packed.varint(value)));
    }
    return this;
  }

  /** Writes a nested message. */
  public ProtobufWriter nested(int field, Consumer<ProtobufWriter> content) {
    ByteBuf inner = target.alloc().heapBuffer();
    try {
      content.accept(new ProtobufWriter(inner));
      tagAndVarint(field, BYTES, inner.readableBytes());
      target.writeBytes(inner);
    } finally {
      inner.release();
    }
    return this;
  }

  private void tag(int field, int type) {
    varint((long) field << TYPE_BITS | type);
  }

  /** Collects the bytes first, because each write to a buffer checks its state and capacity. */
  private void tagAndVarint(int field, int type, long value) {
    long tag = (long) field << TYPE_BITS | type;
    if (tag >>> 14 != 0) { // more than two bytes
      varint(tag);
      varint(value);
      return;
    }
    long bytes = tag > 0x7F ? ((tag & 0x7F) | 0x80) << Byte.SIZE | tag >>> 7 : tag;
    int length = tag > 0x7F ? 2 : 1;
    long rest = value;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      bytes = bytes << Byte.SIZE | (rest & 0x7F) | 0x80;
      if (++length == Long.BYTES) {
        target.writeLong(bytes);
        length = 0;
      }
    }
    writeLowBytes(bytes << Byte.SIZE | rest, length + 1);
  }

  /** Writes the lowest 1 to 8 bytes of a number, in big-endian order. */
  private void writeLowBytes(long bytes, int length) {
    switch (length) {
      case 1 -> target.writeByte((int) bytes);
      case 2 -> target.writeShort((int) bytes);
      case 3 -> target.writeMedium((int) bytes);
      case 4 -> target.writeInt((int) bytes);
      default -> {
        writeLowBytes(bytes >>> Integer.SIZE, length - Integer.BYTES);
        target.writeInt((int) bytes);
      }
    }
  }

  private void varint(long value) {
    varint(target, value);
  }

  public static void varint(ByteBuf target, long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      target.writeByte(((int) rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    target.writeByte((int) rest);
  }
}
