package io.cusinart.core.leases;

import io.cusinart.core.leases.LeaseMessage.Facts;
import io.cusinart.core.leases.LeaseMessage.Follow;
import io.cusinart.core.leases.LeaseMessage.Goodbye;
import io.cusinart.core.leases.LeaseMessage.Granted;
import io.cusinart.core.leases.LeaseMessage.Leaving;
import io.cusinart.core.leases.LeaseMessage.OpenStream;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Renew;
import io.cusinart.core.leases.LeaseMessage.Renewed;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.MessageWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the messages of lease streams. Thread-safe. */
final class LeaseCodec {
  /** The magic of lease streams. */
  static final int MAGIC = 'L';

  /** Limit of a greeting, whose contents all views repeat. */
  static final int MAX_GREETING_BYTES = 16 * 1_024;

  private static final int MAX_MESSAGE_BYTES = 16 * 1_024 * 1_024;

  private static final RecordCodec<LeaseMessage> RECORDS =
      RecordCodec.of(
          Request.class,
          Granted.class,
          Refused.class,
          Leaving.class,
          Renew.class,
          Renewed.class,
          Follow.class,
          View.class,
          Facts.class,
          OpenStream.class,
          Goodbye.class);

  /** The format of both ends of a stream. */
  static final CommunicationChannel.Format<RecordCodec.Encoded, LeaseMessage> FORMAT =
      new CommunicationChannel.Format<>(
          new Writer(), LeaseCodec::read, MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES);

  private final Map<Class<?>, RecordCodec<LeaseMessage>> byKind = new ConcurrentHashMap<>();

  /** Encodes a message, unless it equals the last one of its kind, which went to another peer. */
  RecordCodec.Encoded encode(LeaseMessage message) {
    return byKind
        .computeIfAbsent(message.getClass(), _ -> RECORDS.reusingLastEncoding())
        .encode(message);
  }

  static byte[] toBytes(LeaseMessage message) {
    ByteBuf target = Unpooled.buffer();
    RECORDS.write(message, new ProtobufWriter(target));
    return ByteBufUtil.getBytes(target);
  }

  /**
   * Reads a message; returns null for a kind that only newer versions know.
   *
   * @throws ProtocolFailure if the bytes are malformed
   */
  static @Nullable LeaseMessage read(ProtobufReader source) {
    return RECORDS.read(source);
  }

  /** Reads the greeting of a stream; returns empty if it is malformed or too large. */
  static Optional<Request> readGreeting(byte[] greeting) {
    try {
      return greeting.length <= MAX_GREETING_BYTES
              && read(new ProtobufReader(greeting)) instanceof Request request
          ? Optional.of(request)
          : Optional.empty();
    } catch (ProtocolFailure _) {
      return Optional.empty();
    }
  }

  private static final class Writer implements MessageWriter<RecordCodec.Encoded> {
    @Override
    public int weigh(RecordCodec.Encoded message) {
      return message.size();
    }

    @Override
    public void write(RecordCodec.Encoded message, ByteBuf target) {
      message.write(new ProtobufWriter(target));
    }

    @Override
    public boolean keepsOrder(RecordCodec.Encoded message) {
      return true;
    }
  }
}
