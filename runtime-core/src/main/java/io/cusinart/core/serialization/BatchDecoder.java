package io.cusinart.core.serialization;

import io.cusinart.api.RuntimeFailure;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An iterator over the values of a payload that a {@link BatchEncoder} has written. Not
 * thread-safe. Holds a session of its codec until it is closed.
 */
public final class BatchDecoder implements AutoCloseable {

  private final UserObjectCodec codec;
  private final KryoSession session;
  private final int maxBytes;
  private final Slots slots;
  private boolean closed;

  BatchDecoder(UserObjectCodec codec, KryoSession session, Payload values, int maxBytes) {
    this.codec = codec;
    this.session = session;
    this.maxBytes = maxBytes;
    this.slots = new Slots(values);
  }

  /**
   * Moves to the next slot and returns true, or returns false if there is none.
   *
   * @throws RuntimeFailure.Invalid if the bytes were not written by a {@link BatchEncoder}
   */
  public boolean next() {
    return slots.next();
  }

  /** Returns whether the current slot has no value. */
  public boolean isEmpty() {
    return slots.length() == 0;
  }

  /**
   * Decodes and returns the value in the current slot.
   *
   * @throws RuntimeFailure.Invalid as {@link UserObjectCodec#decode} does; the following slots can
   *     still be read
   * @throws IncompatibleClassException as {@link UserObjectCodec#decode} does
   */
  public @Nullable Object value() {
    int length = slots.length();
    if (length > maxBytes) {
      throw codec.tooLong(length);
    }
    try {
      return session.read(slots.bytes, slots.start, length);
    } catch (IncompatibleClassException foreign) {
      throw foreign;
    } catch (RuntimeException | LinkageError e) { // from Kryo, the JDK or the application
      throw UserObjectCodec.undecodable(length, session, e);
    }
  }

  /** Returns the encoded form of the current value. */
  public Payload encoded() {
    return new Payload(slots.bytes, slots.start, slots.length());
  }

  /**
   * Returns the session to the codec. The decoder must not be used afterwards. May be called
   * repeatedly.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      codec.releaseSession(session);
    }
  }

  /**
   * Returns a payload with a subset of the values, in the same order, without decoding them.
   *
   * @param wanted indexes of the values, ascending
   * @throws RuntimeFailure.Invalid if the bytes were not written by a {@link BatchEncoder}
   */
  public static Payload select(Payload values, int[] wanted) {
    var slots = new Slots(values);
    var selected = new ByteArrayOutputStream(values.size());
    int found = 0;
    for (int index = 0; found < wanted.length && slots.next(); index++) {
      if (wanted[found] == index) {
        selected.write(slots.bytes, slots.slotStart, slots.end - slots.slotStart);
        found++;
      }
    }
    return new Payload(selected.toByteArray(), 0, selected.size(), values.classes());
  }

  /**
   * Returns the first value in the format of {@link UserObjectCodec#encode}, for a payload that has
   * only one.
   *
   * @throws RuntimeFailure.Invalid if the bytes were not written by a {@link BatchEncoder}
   */
  public static Payload only(Payload values) {
    var slots = new Slots(values);
    return slots.next()
        ? new Payload(
            Arrays.copyOfRange(slots.bytes, slots.start, slots.end),
            0,
            slots.length(),
            values.classes())
        : Payload.EMPTY;
  }

  /** Returns the indexes of the slots without a value, up to the first damaged slot. */
  public static int[] findEmpty(Payload values) {
    IntStream.Builder empty = IntStream.builder();
    var slots = new Slots(values);
    try {
      for (int index = 0; slots.next(); index++) {
        if (slots.length() == 0) {
          empty.add(index);
        }
      }
    } catch (RuntimeFailure.Invalid _) {
      // Decoding the values reports the damage.
    }
    return empty.build().toArray();
  }

  /** A cursor over the slots of a payload. */
  private static final class Slots {
    private static final int MAX_LENGTH_SHIFT = 28;

    final byte[] bytes;
    private final int first;
    private final int last;
    int slotStart;
    int start;
    int end;

    Slots(Payload values) {
      this.bytes = values.array();
      this.first = values.offset();
      this.last = first + values.size();
      this.start = first;
      this.end = first;
    }

    int length() {
      return end - start;
    }

    boolean next() {
      if (end == last) {
        return false;
      }
      slotStart = end;
      int at = end;
      int length = 0;
      byte part;
      int shift = 0;
      do {
        if (at == last || shift > MAX_LENGTH_SHIFT) {
          throw malformed();
        }
        part = bytes[at++];
        length |= (part & 0x7F) << shift;
        shift += 7;
      } while (part < 0);
      if (length < 0 || length > last - at) {
        throw malformed();
      }
      start = at;
      end = at + length;
      return true;
    }

    private RuntimeFailure.Invalid malformed() {
      return new RuntimeFailure.Invalid(
          "%d bytes of values are truncated or corrupt at offset %d"
              .formatted(last - first, slotStart - first));
    }
  }
}
