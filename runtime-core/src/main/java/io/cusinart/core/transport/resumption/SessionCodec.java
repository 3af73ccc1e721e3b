package io.cusinart.core.transport.resumption;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.transport.MessageReader;
import io.cusinart.core.transport.MessageWriter;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Puts the fields of an envelope before those of its message. A message without a number keeps its
 * bytes, so peers without sessions can read it. Stateless.
 */
record SessionCodec<S, R>(MessageWriter<S> writer, MessageReader<R> reader)
    implements MessageWriter<Envelope<S>>, MessageReader<Envelope<R>> {

  private static final int NUMBER = 41;
  private static final int RECEIVED = 42;
  private static final int ABANDONED = 43;

  @Override
  public int weigh(Envelope<S> envelope) {
    return envelope instanceof Envelope.Data<S> data ? data.bytes() : 0;
  }

  @Override
  public boolean keepsOrder(Envelope<S> envelope) {
    return envelope instanceof Envelope.Data<S> data
        && writer.keepsOrder(requireNonNull(data.message()));
  }

  @Override
  public long lingerNanos(Envelope<S> envelope) {
    return envelope instanceof Envelope.Data<S> data
        ? writer.lingerNanos(requireNonNull(data.message()))
        : 0;
  }

  @Override
  public void write(Envelope<S> envelope, ByteBuf target) {
    var out = new ProtobufWriter(target);
    if (envelope instanceof Envelope.Data<S> data) {
      out.number(NUMBER, data.number());
      writer.write(requireNonNull(data.message()), target);
    } else if (envelope instanceof Envelope.Ack<S> ack) {
      out.number(RECEIVED, ack.received()).number(ABANDONED, ack.abandoned());
    }
  }

  @Override
  public @Nullable Envelope<R> read(ProtobufReader source) {
    long number = readIfNext(source, NUMBER);
    if (number == 0 && (source.peek() == RECEIVED || source.peek() == ABANDONED)) {
      return new Envelope.Ack<>(readIfNext(source, RECEIVED), readIfNext(source, ABANDONED));
    }
    int bytes = source.remaining();
    R message = reader.read(source);
    return message == null && number == 0 ? null : new Envelope.Data<>(number, bytes, message);
  }

  private static long readIfNext(ProtobufReader source, int field) {
    if (source.peek() != field) {
      return 0;
    }
    source.next();
    return source.number();
  }
}
