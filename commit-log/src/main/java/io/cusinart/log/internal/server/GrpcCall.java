package io.cusinart.log.internal.server;

import com.google.protobuf.MessageLite;
import io.cusinart.http.internal.ClientExchange;
import io.cusinart.http.internal.ExchangeState;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StandardProto.ErrorStatus;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.InvalidMessageException;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.common.impl.GrpcReadStreamBase;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/** One open gRPC call, with its messages as bytes. Used on the event loop of its port only. */
final class GrpcCall {

  /** Tells the server's own UNAVAILABLE from that of a gRPC library whose connection broke. */
  private static final String APPENDED_TRAILER = "cusinart-appended";

  private static final int PREFIX_BYTES = 5;

  /** The memory of a queued message beside its bytes. */
  private static final int MESSAGE_BYTES = 256;

  private final GrpcServerRequest<Buffer, Buffer> request;
  private final GrpcServerResponse<Buffer, Buffer> response;
  private final ClientExchange exchange;
  private final PageBudget pages;
  private final Consumer<LogFailure> onFailure;
  private final List<Runnable> whenEnded = new ArrayList<>();
  private final GrpcMessage placeholder = GrpcMessage.message("identity", Buffer.buffer(0));
  private Runnable onShutdown = () -> {};
  private Runnable whenSent = () -> {};

  /** The length of the messages that have arrived whole, as they were sent. */
  private long deliveredBytes;

  private int unsentMessages;
  private boolean awaitsRequest;
  private boolean quiet;
  private boolean paused;
  private boolean ended;

  GrpcCall(
      GrpcServerRequest<Buffer, Buffer> request,
      ClientExchange exchange,
      PageBudget budget,
      Consumer<LogFailure> onFailure) {
    this.request = request;
    this.response = request.response();
    this.exchange = exchange;
    this.pages = budget.of(exchange.lease());
    this.onFailure = onFailure;
    request.errorHandler(_ -> markEnded());
    request.exceptionHandler(_ -> markEnded());
    response.exceptionHandler(failure -> {
      // Vert.x reports an invalid request message here too, although the call still needs its
      // reply.
      if (!(failure instanceof InvalidMessageException)) {
        markEnded();
      }
    });
    exchange.whenFinished(this::markEnded);
  }

  private static LogFailure tooLarge() {
    return Code.RESOURCE_EXHAUSTED.failure(
        "a message has more than %d bytes; send its records in several",
        AppendRequest.MAX_REQUEST_BYTES);
  }

  GrpcServerRequest<Buffer, Buffer> request() {
    return request;
  }

  boolean isEnded() {
    return ended;
  }

  void whenEnded(Runnable action) {
    whenEnded.add(action);
  }

  /** Sets the action that ends this call when the server stops. */
  void onShutdown(Runnable action) {
    onShutdown = action;
  }

  /** Runs the action for a server that stops. Thread-safe. */
  void shutDown() {
    exchange.execute(() -> onShutdown.run());
  }

  PageBudget pages() {
    return pages;
  }

  /** Notes whether the call is a stream that has nothing to do, and may stay so. */
  void setQuiet(boolean next) {
    quiet = next;
    publishState();
  }

  /** Stops or resumes the flow of messages. A few may still arrive. */
  void setPaused(boolean next) {
    paused = next;
    exchange.setPaused(next);
    publishState();
  }

  private boolean isWithinMessage() {
    return exchange.receivedBytes() > deliveredBytes;
  }

  private void publishState() {
    if (awaitsRequest || (isWithinMessage() && !paused)) {
      exchange.setState(ExchangeState.WAITING);
    } else {
      exchange.setState(quiet ? ExchangeState.QUIET : ExchangeState.BUSY);
    }
  }

  /**
   * Passes on each message, or the reason why it cannot be read or was refused. A message counts
   * against the node's budget until {@link #release} or the end of the call.
   */
  @SuppressWarnings("ReferenceEquality") // An empty message of a client is no placeholder.
  void onMessages(Consumer<byte[]> handler, Consumer<LogFailure> onRefused) {
    request.invalidMessageHandler(invalid ->
        onRefused.accept(
            invalid instanceof MessageSizeOverflowException
                ? tooLarge()
                : Code.INVALID_ARGUMENT.failure("a message is malformed")));
    request.messageHandler(message -> {
      try {
        if (!ended && message != placeholder) {
          handler.accept(receive(message));
        }
      } catch (LogFailure refused) {
        onRefused.accept(refused);
      }
      publishState();
    });
    exchange.onData(() -> {
      publishState();
      if (!ended
          && isWithinMessage()
          && (paused ? exchange.port().isExhausted() : !exchange.hasRoom())) {
        exchange.discardInput();
        onRefused.accept(pages.noMemory());
      }
    });
  }

  private byte[] receive(GrpcMessage message) {
    long sentBytes = (long) PREFIX_BYTES + message.payload().length();
    deliveredBytes += sentBytes;
    exchange.countInput();
    // Vert.x keeps the last message for as long as the stream is open, unless another follows.
    ((GrpcReadStreamBase<?, ?>) request).handleMessage(placeholder);
    byte[] bytes = bytesOf(message);
    if (!exchange.lease().tryAdd(bytes.length - sentBytes)) {
      throw pages.noMemory();
    }
    return bytes;
  }

  /** Stops counting messages of this length. */
  void release(long bytes) {
    var _ = exchange.lease().add(-bytes);
  }

  /** Passes on the first message of a call that takes one. */
  void onRequest(Consumer<byte[]> handler) {
    awaitRequest();
    onMessages(
        bytes -> {
          if (awaitsRequest) {
            awaitsRequest = false;
            exchange.discardInput();
            handler.accept(bytes);
          }
        },
        this::fail);
    request.endHandler(_ -> {
      if (awaitsRequest) {
        fail(noRequest());
      }
    });
  }

  /** Passes on the message of a call once it is certain that no second one would be dropped. */
  void onWholeRequest(Consumer<byte[]> handler) {
    var messages = new ArrayList<byte[]>(1);
    awaitRequest();
    onMessages(
        bytes -> {
          if (!messages.isEmpty()) {
            throw Code.INVALID_ARGUMENT.failure(
                "the call has several request messages; use ProduceStream");
          }
          messages.add(bytes);
        },
        this::fail);
    request.endHandler(_ -> {
      awaitsRequest = false;
      publishState();
      try {
        if (messages.isEmpty() || isWithinMessage()) {
          throw noRequest();
        } else if (!ended) {
          handler.accept(messages.removeFirst());
        }
      } catch (LogFailure refused) {
        fail(refused);
      }
    });
  }

  private void awaitRequest() {
    awaitsRequest = true;
    publishState();
  }

  private static LogFailure noRequest() {
    return Code.INVALID_ARGUMENT.failure("the call has no request message, or an incomplete one");
  }

  private static byte[] bytesOf(GrpcMessage message) {
    byte[] bytes = message.payload().getBytes(0, message.payload().length());
    if (!message.isCompressed()) {
      return bytes;
    }
    try (var source = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      byte[] plain = source.readNBytes(AppendRequest.MAX_REQUEST_BYTES + 1);
      if (plain.length > AppendRequest.MAX_REQUEST_BYTES) {
        throw tooLarge();
      }
      return plain;
    } catch (IOException _) {
      throw Code.INVALID_ARGUMENT.failure("a compressed message is not in gzip; use that or none");
    }
  }

  /** Continues on the event loop when a stage completes, unless the call has ended by then. */
  <T> void after(CompletionStage<T> stage, Consumer<T> then) {
    var _ =
        stage.whenComplete((value, failed) ->
            exchange.execute(() -> {
              try {
                if (failed != null) {
                  fail(LogFailure.of(failed));
                } else if (!ended) {
                  then.accept(value);
                }
              } catch (RuntimeException thrown) {
                fail(LogFailure.of(thrown));
              }
            }));
  }

  /** Sends the headers, for which some clients wait before they send. */
  void open() {
    var _ = response.writeHead();
  }

  void send(MessageLite message) {
    send(ByteBuffer.wrap(message.toByteArray()));
  }

  void send(ByteBuffer message) {
    Buffer bytes =
        Buffer.buffer(message.remaining())
            .appendBytes(
                message.array(), message.arrayOffset() + message.position(), message.remaining());
    unsentMessages++;
    var _ =
        exchange
            .send(bytes.length() + MESSAGE_BYTES, () -> response.write(bytes))
            .onFailure(_ -> markEnded())
            .onSuccess(_ -> onSent());
  }

  private void onSent() {
    if (--unsentMessages == 0 && !ended) {
      Runnable action = whenSent;
      whenSent = () -> {};
      action.run();
    }
  }

  /** Runs an action as soon as the messages that were sent have left. */
  void whenSent(Runnable then) {
    if (ended) {
      return;
    }
    if (unsentMessages > 0) {
      whenSent = then;
    } else {
      then.run();
    }
  }

  void reply(MessageLite message) {
    send(message);
    end();
  }

  void end() {
    if (!ended) {
      markEnded();
      var _ = exchange.send(0, response::end);
    }
  }

  void fail(LogFailure failure) {
    if (ended) {
      return;
    }
    onFailure.accept(failure);
    String message = failure.getMessage();
    if (failure.code() == Code.OUT_OF_RANGE) {
      message = "offset out of range: " + Long.toUnsignedString(failure.offset());
      response.trailers().set("grpc-status-details-bin", detailsOf(failure, message));
      failure.log().ifPresent(this::setRangeTrailers);
    } else if (failure.code() == Code.UNAVAILABLE) {
      response.trailers().set(APPENDED_TRAILER, "none");
    }
    response.status(GrpcStatus.valueOf(failure.code().grpc)).statusMessage(message);
    end();
  }

  private void setRangeTrailers(LogStatus log) {
    response.trailers().set("cusinart-first-offset", Long.toString(log.getFirst()));
    response.trailers().set("cusinart-next-offset", Long.toString(log.getNext()));
  }

  private static String detailsOf(LogFailure failure, String message) {
    ErrorStatus.Builder status =
        ErrorStatus.newBuilder().setCode(failure.code().grpc).setMessage(message);
    status
        .getDetailBuilder()
        .setTypeUrl("type.googleapis.com/google.rpc.LocalizedMessage")
        .getValueBuilder()
        .setLocale("en-US")
        .setMessage(
            "The requested offset is outside the log's range: "
                + Long.toUnsignedString(failure.offset()));
    return Base64.getEncoder().withoutPadding().encodeToString(status.build().toByteArray());
  }

  private void markEnded() {
    if (!ended) {
      ended = true;
      whenEnded.forEach(Runnable::run);
    }
  }
}
