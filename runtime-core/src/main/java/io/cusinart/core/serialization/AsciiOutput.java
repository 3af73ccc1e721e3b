package io.cusinart.core.serialization;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.esotericsoftware.kryo.io.Output;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Kryo output with faster paths for large values; the bytes written are the same. Long ASCII
 * strings are copied as a whole, because Kryo's check of every character takes several times as
 * long. A single large array or string is copied only once, into a buffer that then becomes the
 * payload itself. Not thread-safe.
 */
final class AsciiOutput extends Output {

  /**
   * Maximum length of strings that are left to Kryo. It encodes them differently, so copying would
   * not be faster.
   */
  private static final int MAX_SHORT_LENGTH = 32;

  private static final int MAX_HEADER_BYTES = 5;

  /** Maximum size of a buffer that is worth keeping for the next value. */
  static final int MAX_IDLE_BYTES = 4 * 1_024 * 1_024;

  /** From this size on, copying the written bytes costs more than allocating a new buffer. */
  private static final int LARGE_BYTES = 64 * 1_024;

  /** Space reserved after a large array, so that the buffer need not grow again immediately. */
  private static final int SPARE_BYTES = 1_024;

  /**
   * A buffer is used as a payload only if its unused part is at most the size of the buffer divided
   * by this number.
   */
  private static final int MAX_UNUSED_FRACTION = 16;

  private static final int INITIAL_BYTES = 512;
  private static final char MAX_ASCII = 0x7F;
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The capacity to which a small buffer has grown in one step; 0 if none has. */
  private int fittedCapacity;

  /** Creates an output for at most {@code maxBytes} bytes. */
  AsciiOutput(int maxBytes) {
    this(INITIAL_BYTES, maxBytes);
  }

  /** Creates an output for at most {@code maxBytes} bytes, whose buffer starts at this size. */
  AsciiOutput(int initialBytes, int maxBytes) {
    super(initialBytes, maxBytes);
  }

  /** Creates an output that writes to a stream, see {@link Output#Output(OutputStream, int)}. */
  AsciiOutput(OutputStream target, int bufferBytes) {
    super(target, bufferBytes);
  }

  /**
   * Writes the bytes after growing the buffer once for all of them. Kryo would double the buffer
   * repeatedly and copy it each time.
   */
  @Override
  public void writeBytes(byte[] bytes, int offset, int count) {
    if (count >= LARGE_BYTES) {
      ensureCapacity(count);
    }
    super.writeBytes(bytes, offset, count);
  }

  @Override
  public void writeFloats(float[] array, int offset, int count) {
    ensureCapacity((long) count * Float.BYTES);
    if (count > (capacity - position) / Float.BYTES) {
      super.writeFloats(array, offset, count);
      return;
    }
    for (int i = 0; i < count; i++) {
      INTS.set(buffer, position + i * Float.BYTES, Float.floatToIntBits(array[offset + i]));
    }
    position += count * Float.BYTES;
  }

  @Override
  public void writeDoubles(double[] array, int offset, int count) {
    ensureCapacity((long) count * Double.BYTES);
    if (count > (capacity - position) / Double.BYTES) {
      super.writeDoubles(array, offset, count);
      return;
    }
    for (int i = 0; i < count; i++) {
      LONGS.set(buffer, position + i * Double.BYTES, Double.doubleToLongBits(array[offset + i]));
    }
    position += count * Double.BYTES;
  }

  @Override
  public void writeShorts(short[] array, int offset, int count) {
    ensureCapacity((long) count * Short.BYTES);
    super.writeShorts(array, offset, count);
  }

  @Override
  public void writeChars(char[] array, int offset, int count) {
    ensureCapacity((long) count * Character.BYTES);
    super.writeChars(array, offset, count);
  }

  /**
   * Grows the buffer for a large number of further bytes and some spare room, and to at least twice
   * the written bytes, so that many large arrays take linear time. Beyond the limit nothing
   * happens, and Kryo then throws an exception.
   */
  private void ensureCapacity(long bytes) {
    long needed = position + bytes;
    if (bytes >= LARGE_BYTES
        && needed > capacity
        && needed <= maxCapacity
        && outputStream == null) {
      int wanted = Math.clamp(Math.max(needed + SPARE_BYTES, 2L * position), 0, maxCapacity);
      buffer = Arrays.copyOf(buffer, wanted);
      fittedCapacity = capacity < LARGE_BYTES ? wanted : 0;
      capacity = wanted;
    }
  }

  /** Also restores the capacity, which Kryo raises before an allocation that may fail. */
  @Override
  public void reset() {
    super.reset();
    capacity = buffer.length;
  }

  /**
   * Returns the written bytes and resets this output. If they fill most of a large buffer, the
   * payload takes over the buffer itself instead of a copy. A buffer that has grown in several
   * steps stays if it may be kept, because the next such value would repeat these steps.
   */
  Payload takePayload(long[] classes) {
    int size = position;
    byte[] written = buffer;
    if ((capacity == fittedCapacity || capacity > MAX_IDLE_BYTES)
        && size >= capacity - capacity / MAX_UNUSED_FRACTION) {
      fittedCapacity = 0;
      capacity = INITIAL_BYTES;
      buffer = new byte[INITIAL_BYTES];
    } else {
      written = Arrays.copyOf(buffer, size);
    }
    reset();
    return new Payload(written, 0, size, classes);
  }

  @Override
  public void writeString(@Nullable String text) {
    if (text != null && text.length() >= LongStrings.MIN_LENGTH) {
      writeVarIntFlag(true, text.length() + 1, true);
      ensureCapacity(text.length());
      LongStrings.write(text, this);
    } else if (text != null && mayBeAscii(text)) {
      writeLikelyAscii(text);
    } else {
      super.writeString(text);
    }
  }

  private void writeLikelyAscii(String text) {
    int length = text.length();
    int start = position;
    writeVarIntFlag(true, length + 1, true);
    copyLowBytes(text, length);
    String copied = new String(buffer, position, length, US_ASCII);
    // Comparing the strings is not sufficient, because the text itself may contain the replacement
    // character.
    if (copied.equals(text) && copied.indexOf(GuardedInput.REPLACEMENT_CHAR) < 0) {
      position += length;
    } else {
      position = start;
      super.writeString(text);
    }
  }

  /** Tests if a string is long, begins with an ASCII character and fits into the buffer. */
  private boolean mayBeAscii(String text) {
    int length = text.length();
    return length > MAX_SHORT_LENGTH
        && length <= capacity - position - MAX_HEADER_BYTES
        && text.charAt(0) <= MAX_ASCII;
  }

  // The method is deprecated because it copies only the low byte of each character, which is what
  // is needed here.
  @SuppressWarnings("deprecation")
  private void copyLowBytes(String text, int length) {
    text.getBytes(0, length, buffer, position);
  }
}
