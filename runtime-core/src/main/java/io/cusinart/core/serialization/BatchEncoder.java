package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.internal.handles.Captures;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes many values into one {@link Payload}, independently of each other: a value that cannot be
 * encoded or decoded does not affect the others, and each can be sent again alone. Not thread-safe.
 * Holds a session of its codec until it is closed.
 *
 * <pre>
 * values := slot*
 * slot   := length bytes     length is a variable-length int, 0 for a slot without a value
 * </pre>
 */
public final class BatchEncoder implements AutoCloseable {

  /** Size of a full batch, to which no value can be added until the payload is taken. */
  public static final int FULL_BYTES = 64 * 1_024;

  private static final int FIRST_TWO_BYTE_LENGTH = 0x80;

  private final UserObjectCodec codec;
  private final KryoSession session;
  private final Output output;
  private final int maxBytes;
  private final boolean allowsResults;

  /**
   * Fingerprints of the classes of all values except the last one. They are kept separately,
   * because the last value may remain when the others are taken.
   */
  private final SmallLongSet fingerprints = new SmallLongSet();

  /** Fingerprints of the classes of the last value. */
  private final SmallLongSet lastFingerprints = new SmallLongSet();

  private Captures lastCaptures = Captures.NONE;
  private int count;
  private int lastStart;
  private boolean closed;

  BatchEncoder(UserObjectCodec codec, KryoSession session, int maxBytes, boolean allowsResults) {
    this.allowsResults = allowsResults;
    this.codec = codec;
    this.session = session;
    this.output = session.batchOutput();
    this.maxBytes = maxBytes;
    output.reset();
  }

  /**
   * Returns the buffer size that is needed when a value of the maximum size is added to an almost
   * full batch.
   */
  static int capacity(int maxBytes) {
    return FULL_BYTES + maxBytes + 2 * Integer.BYTES;
  }

  /**
   * Adds a value.
   *
   * @throws io.cusinart.api.RuntimeFailure.Invalid as {@link UserObjectCodec#encode} does; then
   *     nothing was added
   * @throws IllegalStateException if the batch already has {@link #FULL_BYTES} or more
   */
  public void add(@Nullable Object value) {
    int start = startSlot();
    boolean done = false;
    try {
      session.writeTo(output, value);
      int length = output.position() - start - 1;
      if (length > maxBytes) {
        throw new KryoBufferOverflowException("the value is larger than the limit");
      }
      lastCaptures = session.takeCaptures();
      if (!allowsResults && !lastCaptures.results().isEmpty()) {
        throw new UnsupportedTypeException(UserObjectCodec.misplacedResult(lastCaptures));
      }
      endSlot(start, length);
      lastFingerprints.addAll(session.fingerprints());
      done = true;
    } catch (RuntimeException | LinkageError e) { // from Kryo or the application
      throw codec.unencodable(session, value, e);
    } finally {
      if (!done) {
        output.setPosition(start);
        var _ = session.takeCaptures();
      }
    }
  }

  /** Returns the batch of one value that is encoded already; an empty one stands for none. */
  public static Payload ofOne(Payload value) {
    var slot = new Output(Output.varIntLength(value.size(), true) + value.size());
    slot.writeVarInt(value.size(), true);
    slot.writeBytes(value.array(), value.offset(), value.size());
    return new Payload(slot.getBuffer());
  }

  /** Returns the handles in the value that was added last. */
  public Captures lastCaptures() {
    return lastCaptures;
  }

  /** Adds a slot without a value. */
  public void addNothing() {
    endSlot(startSlot(), 0);
  }

  private int startSlot() {
    if (size() >= FULL_BYTES) {
      throw new IllegalStateException(
          "the batch is full with %d bytes; take them first".formatted(size()));
    }
    int start = output.position();
    output.writeByte(0);
    return start;
  }

  /**
   * Writes the length of the slot that begins at {@code start}. One byte is reserved for it, since
   * most values are short; a longer value is moved up.
   */
  private void endSlot(int start, int length) {
    if (length < FIRST_TWO_BYTE_LENGTH) {
      output.getBuffer()[start] = (byte) length;
    } else {
      int more = Output.varIntLength(length, true) - 1;
      for (int i = 0; i < more; i++) {
        output.writeByte(0);
      }
      byte[] buffer = output.getBuffer();
      System.arraycopy(buffer, start + 1, buffer, start + 1 + more, length);
      output.setPosition(start);
      output.writeVarInt(length, true);
      output.setPosition(start + 1 + more + length);
    }
    lastStart = start;
    count++;
    includeLastFingerprints();
  }

  /** Adds the classes of the last value to those of the values before it. */
  private void includeLastFingerprints() {
    fingerprints.addAll(lastFingerprints);
    lastFingerprints.clear();
  }

  /** Returns the number of slots in the batch. */
  public int count() {
    return count;
  }

  /** Returns the size of the batch in bytes. */
  public int size() {
    return output.position();
  }

  /** Removes all values and returns them as one payload. */
  public Payload take() {
    includeLastFingerprints();
    return take(output.position(), count);
  }

  /**
   * Removes all values except the last, which becomes the first of the next batch, and returns them
   * as one payload.
   */
  public Payload takeAllButLast() {
    return take(lastStart, count - 1);
  }

  private Payload take(int end, int taken) {
    byte[] buffer = output.getBuffer();
    var payload = new Payload(Arrays.copyOf(buffer, end), 0, end, fingerprints.toArray());
    int left = output.position() - end;
    System.arraycopy(buffer, end, buffer, 0, left);
    output.setPosition(left);
    count -= taken;
    lastStart = 0;
    fingerprints.clear();
    return payload;
  }

  /**
   * Returns the session to the codec. The encoder must not be used afterwards. May be called
   * repeatedly.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      codec.releaseSession(session);
    }
  }
}
