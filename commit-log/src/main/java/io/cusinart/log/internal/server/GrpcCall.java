package io.cusinart.log.internal.server;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StandardProto.ErrorStatus;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;

/** One open gRPC call, with its messages as bytes. Used on the event loop of its port only. */
final class GrpcCall {

  private final GrpcServerRequest<Buffer, Buffer> request;
  private final GrpcServerResponse<Buffer, Buffer> response;
  private final Context context = requireNonNull(Vertx.currentContext());
  private final Consumer<LogFailure> onFailure;
  private final List<Runnable> whenEnded = new ArrayList<>();
  private Runnable onShutdown = () -> {};
  private boolean ended;

  GrpcCall(GrpcServerRequest<Buffer, Buffer> request, Consumer<LogFailure> onFailure) {
    this.request = request;
    this.response = request.response();
    this.onFailure = onFailure;
    request.errorHandler(_ -> markEnded());
    request.exceptionHandler(_ -> markEnded());
    response.exceptionHandler(_ -> markEnded());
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
    context.runOnContext(_ -> onShutdown.run());
  }

  /** Passes on each message, or the reason why it cannot be read or was refused. */
  void onMessages(Consumer<byte[]> handler, Consumer<LogFailure> onRefused) {
    request.invalidMessageHandler(invalid ->
        onRefused.accept(
            invalid instanceof MessageSizeOverflowException
                ? tooLarge()
                : Code.INVALID_ARGUMENT.failure("a message is malformed")));
    request.messageHandler(message -> {
      try {
        if (!ended) {
          handler.accept(bytesOf(message));
        }
      } catch (LogFailure refused) {
        onRefused.accept(refused);
      }
    });
  }

  /** Passes on the only message of a call that takes one. */
  void onRequest(Consumer<byte[]> handler) {
    var received = new AtomicBoolean();
    onMessages(
        bytes -> {
          if (!received.getAndSet(true)) {
            handler.accept(bytes);
          }
        },
        this::fail);
    request.endHandler(_ -> {
      if (!received.get()) {
        fail(Code.INVALID_ARGUMENT.failure("the call has no request message"));
      }
    });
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
            context.runOnContext(_ -> {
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
    var _ = response.write(bytes).onFailure(_ -> markEnded());
  }

  /** Runs an action as soon as the client has read enough of what was sent. */
  void whenWritable(Runnable then) {
    if (ended) {
      return;
    }
    if (response.writeQueueFull()) {
      response.drainHandler(_ -> {
        response.drainHandler(null);
        if (!ended) {
          then.run();
        }
      });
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
      request.resume(); // Drops what the client has still sent, which frees its window.
      var _ = response.end();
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
    }
    response.status(GrpcStatus.valueOf(failure.code().grpc)).statusMessage(message);
    end();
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
