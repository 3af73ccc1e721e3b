package io.cusinart.childjvms.isolation;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.RecordCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One end of the Unix domain socket between a worker and its child JVM. It carries {@link
 * Request}s, {@link Reply}s and {@link ChildMessage}s in order. Thread-safe, with one reader.
 */
final class ChildLink {
  private static final RecordCodec<ChildMessage> CODEC =
      RecordCodec.<ChildMessage>of(ChildMessage.class).withoutRoundTripCheck();
  private static final int MESSAGE = 0;
  private static final int REQUEST = 1;
  private static final int REPLY = 2;
  private static final int HEAD_BYTES = 5;

  private final ChildSocket socket;
  private final int maxBytes;
  private final DataInputStream in;
  private final AtomicLong lastCall = new AtomicLong();
  private final Map<Long, CompletableFuture<byte[]>> calls = new ConcurrentHashMap<>();

  /** Creates the end that reads messages of at most this size. */
  ChildLink(SocketChannel channel, int maxBytes) throws IOException {
    this.maxBytes = maxBytes;
    this.socket = new ChildSocket(channel);
    this.in = new DataInputStream(new BufferedInputStream(socket));
  }

  /** Sends a message. The result completes when it is written, or dropped by a closed link. */
  CompletableFuture<Void> send(Object message) {
    ByteBuf frame = Unpooled.buffer().writeZero(HEAD_BYTES);
    switch (message) {
      case Request request -> RequestCodec.INSTANCE.write(request, frame.setByte(0, REQUEST));
      case Reply reply -> ReplyCodec.INSTANCE.write(reply, frame.setByte(0, REPLY));
      default ->
          CODEC.encode((ChildMessage) message).write(new ProtobufWriter(frame.setByte(0, MESSAGE)));
    }
    frame.setInt(1, frame.readableBytes() - HEAD_BYTES);
    return socket.write(frame.nioBuffer());
  }

  /** Completes when the reader has handled all that the other end had sent before this call. */
  CompletableFuture<Void> whenDrained() {
    return socket.whenDrained();
  }

  /** Sends the question with a new number, and returns its answer. */
  CompletableFuture<byte[]> call(Function<Long, ChildMessage> question, Duration timeout) {
    long call = lastCall.incrementAndGet();
    var answer = new CompletableFuture<byte[]>();
    calls.put(call, answer);
    var _ = send(question.apply(call));
    return answer
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> calls.remove(call));
  }

  /** Answers a call with the result of an action that may block. */
  void answer(long call, Supplier<byte[]> action) {
    Thread.startVirtualThread(() -> {
      ChildMessage answer;
      try {
        answer = new ChildMessage.Answer(call, action.get());
      } catch (RuntimeFailure failed) {
        answer =
            new ChildMessage.Failure(
                call,
                String.valueOf(failed.getMessage()),
                !(failed instanceof RuntimeFailure.Invalid));
      }
      send(answer).join();
    });
  }

  /** Returns the next message that is not the answer to a call. Blocks. */
  Object receive() throws IOException {
    while (true) {
      int kind = in.readByte();
      int length = in.readInt();
      if (length < 0 || length > maxBytes) {
        // Native code of a task can write to any descriptor.
        throw new IOException("a message has %s bytes, more than %s".formatted(length, maxBytes));
      }
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      ProtobufReader source = ProtobufReader.ofOwned(bytes, bytes.length);
      Object message =
          switch (kind) {
            case REQUEST -> RequestCodec.INSTANCE.read(source);
            case REPLY -> ReplyCodec.INSTANCE.read(source);
            default -> CODEC.read(source);
          };
      switch (Objects.requireNonNull(message)) {
        case ChildMessage.Answer(long call, byte[] result) -> callOf(call).complete(result);
        case ChildMessage.Failure(long call, String text, boolean mayBeRetried) ->
            callOf(call)
                .completeExceptionally(
                    mayBeRetried
                        ? new RuntimeFailure.Unavailable(text, Duration.ofSeconds(1))
                        : new RuntimeFailure.Invalid(text));
        default -> {
          return message;
        }
      }
    }
  }

  private CompletableFuture<byte[]> callOf(long call) {
    return calls.getOrDefault(call, new CompletableFuture<>());
  }

  /** Tests if this end has not closed the link. */
  boolean isOpen() {
    return socket.isOpen();
  }

  /** Closes the link, which ends the child. Idempotent. */
  void close() {
    socket.close();
  }
}
