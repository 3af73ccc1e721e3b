package io.cusinart.core.actors;

import io.cusinart.core.records.RecordFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes the messages and replies of one actor. Immutable. */
final class ActorCodec<M> {

  static final int MAX_BYTES = 4 << 20;

  /** Wraps a reply, which may be null or an empty {@code Optional}. */
  record Reply(@Nullable Object value) {}

  private final RecordFormat<M> messages;
  private final RecordFormat<Reply> replies;

  /** Creates a codec that finds the classes of replies through the loader of the actor. */
  ActorCodec(Class<M> messageType, Class<?> actorType) {
    this.messages = new RecordFormat<>(messageType);
    this.replies = new RecordFormat<>(Reply.class, actorType);
  }

  byte[] encodeMessage(M message) {
    return requireSize(messages.encode(Objects.requireNonNull(message, "message")).bytes());
  }

  M decodeMessage(byte[] bytes) {
    return messages.decode(bytes);
  }

  byte[] encodeReply(@Nullable Object value) {
    return requireSize(replies.encode(new Reply(value)).bytes());
  }

  @Nullable Object decodeReply(byte[] bytes) {
    return replies.decode(bytes).value();
  }

  private static byte[] requireSize(byte[] bytes) {
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a message of %s bytes exceeds the limit of %s; send it in parts"
              .formatted(bytes.length, MAX_BYTES));
    }
    return bytes;
  }
}
