package io.cusinart.core.serialization;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.KryoBufferUnderflowException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Kryo input that checks every declared length before anything is allocated: it must fit into the
 * remaining bytes, and all declared lengths of a message together must fit into the length of the
 * message. Kryo 5 allocates before it reads, so five bytes could make it allocate gigabytes.
 *
 * <p>Each element of a container takes at least one byte that no other element shares. The sum of
 * all declared lengths therefore never exceeds the length of a valid message, and nested containers
 * cannot multiply their lengths.
 *
 * <p>Not thread-safe.
 */
final class GuardedInput extends Input {

  private static final byte[] EMPTY = new byte[0];
  private static final VarHandle FLOATS =
      MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle DOUBLES =
      MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

  /** The character by which the JDK replaces a byte that is not ASCII. */
  static final char REPLACEMENT_CHAR = '\uFFFD';

  private static final int INITIAL_CHARS = 32;
  private static final int MAX_IDLE_CHARS = 64 * 1_024;

  /** Number of bytes of the message that are not yet accounted for by a declared length. */
  private long unclaimed;

  /** Starts reading a message. Its bytes are neither copied nor modified. */
  void setMessage(byte[] bytes, int offset, int length) {
    setBuffer(bytes, offset, length);
    unclaimed = length;
  }

  /**
   * Releases the reference to the last message, and the character buffer if a long string has
   * enlarged it.
   */
  void releaseBuffers() {
    setBuffer(EMPTY);
    if (chars.length > MAX_IDLE_CHARS) {
      chars = new char[INITIAL_CHARS];
    }
  }

  /** Returns the number of bytes that have not been read. */
  int remaining() {
    return limit() - position();
  }

  /**
   * Checks that the message can still contain {@code count} elements of at least {@code bytesEach}
   * bytes, and reserves these bytes. Must be called before memory is allocated for the elements.
   *
   * @throws UnsupportedTypeException if the message cannot contain them
   */
  void claimElements(int count, int bytesEach) {
    long needed = (long) count * bytesEach;
    if (count < 0 || needed > remaining() || needed > unclaimed) {
      throw new UnsupportedTypeException(
          "declares %d elements of at least %d bytes but only %d bytes remain"
              .formatted(count, bytesEach, Math.min(remaining(), unclaimed)));
    }
    unclaimed -= needed;
  }

  /**
   * Skips the next bytes if they equal {@code expected} from index {@code from} on, and returns
   * whether they do.
   */
  boolean skipIfNext(byte[] expected, int from) {
    int end = position() + expected.length - from;
    boolean here =
        end <= limit()
            && Arrays.equals(getBuffer(), position(), end, expected, from, expected.length);
    if (here) {
      setPosition(end);
    }
    return here;
  }

  // Overridden because Kryo's implementation moves the remaining bytes to the front, which would
  // modify the caller's array.
  @Override
  protected int require(int required) {
    if (required > remaining()) {
      throw new KryoBufferUnderflowException(
          "%d bytes are needed where %d remain".formatted(required, remaining()));
    }
    return remaining();
  }

  @Override
  public byte[] readBytes(int length) {
    claimElements(length, Byte.BYTES);
    // Unlike Kryo's allocation followed by a copy, this does not fill the array with zeros first.
    byte[] bytes = Arrays.copyOfRange(buffer, position, position + length);
    position += length;
    return bytes;
  }

  @Override
  public @Nullable String readString() {
    if (remaining() > 0 && readVarIntFlag()) {
      int start = position();
      int charsAndOne = readVarIntFlag(true);
      if (charsAndOne != 0) {
        int length = charsAndOne - 1;
        claimElements(length, Byte.BYTES);
        String text =
            length >= LongStrings.MIN_LENGTH ? LongStrings.read(this, length) : readAscii(length);
        if (text != null) {
          return text;
        }
      }
      setPosition(start);
    }
    return super.readString();
  }

  /**
   * Reads {@code length} ASCII characters in one step, which is faster than Kryo's check of each
   * one. Returns null if one of them is not ASCII.
   */
  private @Nullable String readAscii(int length) {
    boolean beginsSo = length > 0 && buffer[position] >= 0;
    String text = beginsSo ? new String(buffer, position, length, US_ASCII) : null;
    if (text == null || text.indexOf(REPLACEMENT_CHAR) >= 0) {
      return null;
    }
    position += length;
    return text;
  }

  @Override
  public int[] readInts(int length) {
    claimElements(length, Integer.BYTES);
    return super.readInts(length);
  }

  @Override
  public int[] readInts(int length, boolean optimizePositive) {
    claimElements(length, 1);
    return super.readInts(length, optimizePositive);
  }

  @Override
  public long[] readLongs(int length) {
    claimElements(length, Long.BYTES);
    return super.readLongs(length);
  }

  @Override
  public long[] readLongs(int length, boolean optimizePositive) {
    claimElements(length, 1);
    return super.readLongs(length, optimizePositive);
  }

  @Override
  public float[] readFloats(int length) {
    claimElements(length, Float.BYTES);
    var values = new float[length];
    for (int i = 0; i < length; i++) {
      values[i] = (float) FLOATS.get(buffer, position + i * Float.BYTES);
    }
    position += length * Float.BYTES;
    return values;
  }

  @Override
  public double[] readDoubles(int length) {
    claimElements(length, Double.BYTES);
    // Kryo assembles each number from its eight bytes, which is several times slower.
    var values = new double[length];
    for (int i = 0; i < length; i++) {
      values[i] = (double) DOUBLES.get(buffer, position + i * Double.BYTES);
    }
    position += length * Double.BYTES;
    return values;
  }

  @Override
  public short[] readShorts(int length) {
    claimElements(length, Short.BYTES);
    return super.readShorts(length);
  }

  @Override
  public char[] readChars(int length) {
    claimElements(length, Character.BYTES);
    return super.readChars(length);
  }

  @Override
  public boolean[] readBooleans(int length) {
    claimElements(length, 1);
    return super.readBooleans(length);
  }
}
