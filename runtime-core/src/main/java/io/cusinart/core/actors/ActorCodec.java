package io.cusinart.core.actors;

import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.plain.RenameListener;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the messages and replies of one actor. Thread-safe. */
final class ActorCodec<M> {

  static final int MAX_BYTES = 4 << 20;

  /** Wraps a reply, which may be null or an empty {@code Optional}. */
  record Reply(@Nullable Object value) {}

  private final RecordFormat<M> messages;
  private final RecordFormat<Reply> replies;

  /**
   * The classes of which a message has read back equal, and whether they are flat. Primitives and
   * strings are encoded exactly, so the check, which doubles the cost, is not repeated for those.
   */
  private final Map<Class<?>, Boolean> flatByClass = new ConcurrentHashMap<>();

  /** Creates a codec that finds the classes of replies through the loader of the actor. */
  ActorCodec(Class<M> messageType, Class<?> actorType) {
    this.messages = new RecordFormat<>(messageType);
    this.replies = new RecordFormat<>(Reply.class, actorType);
  }

  byte[] encodeMessage(M message) {
    Class<?> type = Objects.requireNonNull(message, "message").getClass();
    if (flatByClass.getOrDefault(type, false)) {
      return requireSize(messages.encodeUnchecked(message));
    }
    byte[] bytes = messages.encode(message).bytes();
    flatByClass.computeIfAbsent(type, ActorCodec::isFlat);
    return requireSize(bytes);
  }

  private static boolean isFlat(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type.getRecordComponents())
            .map(RecordComponent::getType)
            .allMatch(each -> each.isPrimitive() || each == String.class)
        : type == String.class;
  }

  M decodeMessage(byte[] bytes, RenameListener renames) {
    return messages.decode(bytes, renames);
  }

  byte[] encodeReply(@Nullable Object value) {
    return requireSize(replies.encode(new Reply(value)).bytes());
  }

  @Nullable Object decodeReply(byte[] bytes, RenameListener renames) {
    return replies.decode(bytes, renames).value();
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
