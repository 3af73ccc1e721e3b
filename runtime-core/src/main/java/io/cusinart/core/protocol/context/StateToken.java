package io.cusinart.core.protocol.context;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A version vector of replicated state. It maps the incarnation of a worker, the writer, to the
 * number of a change, and stands for all changes of that worker up to this one. Immutable.
 */
public final class StateToken {

  /** The token without changes. */
  public static final StateToken NONE = new StateToken(new TreeMap<>());

  private static final int WRITER = 1;
  private static final int NUMBER = 2;

  private final SortedMap<Long, Long> numbers;
  private volatile byte @Nullable [] encoded;

  private StateToken(SortedMap<Long, Long> numbers) {
    this.numbers = numbers;
  }

  /** Returns the token of one writer, which is empty if the writer or the number is 0. */
  public static StateToken of(long writer, long number) {
    return writer == 0 || number <= 0
        ? NONE
        : new StateToken(new TreeMap<>(Map.of(writer, number)));
  }

  /** Returns the token of several writers, whose numbers are positive. */
  public static StateToken of(Map<Long, Long> numbers) {
    return numbers.isEmpty() ? NONE : new StateToken(new TreeMap<>(numbers));
  }

  /** Returns the number of each writer. */
  public Map<Long, Long> numbers() {
    return Collections.unmodifiableMap(numbers);
  }

  /** Tests if the token has no changes. */
  public boolean isEmpty() {
    return numbers.isEmpty();
  }

  /** Returns the changes of both tokens. */
  public StateToken merge(StateToken other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    var merged = new TreeMap<>(numbers);
    other.numbers.forEach((writer, number) -> merged.merge(writer, number, Math::max));
    return new StateToken(merged);
  }

  /** Returns the entries whose numbers are higher than in the other token. */
  StateToken newerThan(StateToken other) {
    var newer = new TreeMap<>(numbers);
    newer
        .entrySet()
        .removeIf(each -> each.getValue() <= other.numbers.getOrDefault(each.getKey(), 0L));
    return new StateToken(newer);
  }

  /** Returns the encoding, which is empty for an empty token. The caller must not change it. */
  public byte[] toBytes() {
    byte[] bytes = encoded;
    if (bytes == null) {
      ByteBuf buffer = Unpooled.buffer();
      var out = new ProtobufWriter(buffer);
      numbers.forEach((writer, number) -> out.fixed(WRITER, writer).number(NUMBER, number));
      bytes = ByteBufUtil.getBytes(buffer);
      buffer.release();
      encoded = bytes;
    }
    return bytes;
  }

  /**
   * Decodes the result of {@link #toBytes}.
   *
   * @throws ProtocolFailure if the bytes are malformed
   */
  public static StateToken fromBytes(byte[] bytes) {
    var in = new ProtobufReader(bytes);
    var numbers = new TreeMap<Long, Long>();
    long writer = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case WRITER -> writer = in.fixed();
        case NUMBER -> numbers.put(writer, in.number());
        default -> in.skip();
      }
    }
    numbers.entrySet().removeIf(each -> each.getKey() == 0 || each.getValue() <= 0);
    return numbers.isEmpty() ? NONE : new StateToken(numbers);
  }

  /** Returns the encoding in Base64. */
  public String toText() {
    return Base64.getEncoder().encodeToString(toBytes());
  }

  /** Decodes the result of {@link #toText}. Malformed text gives an empty token. */
  public static StateToken fromText(String text) {
    try {
      return fromBytes(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException | ProtocolFailure _) {
      return NONE;
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StateToken token && numbers.equals(token.numbers);
  }

  @Override
  public int hashCode() {
    return numbers.hashCode();
  }

  @Override
  public String toString() {
    return numbers.toString();
  }
}
