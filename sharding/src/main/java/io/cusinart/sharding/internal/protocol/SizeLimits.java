package io.cusinart.sharding.internal.protocol;

import io.cusinart.api.RuntimeFailure;
import java.util.concurrent.CompletableFuture;

/** The sizes that requests and replies may have, on whichever node the leader is. Stateless. */
public final class SizeLimits {

  public static final int MAX_REQUEST_BYTES = 8 << 20;
  static final int MAX_REPLY_BYTES = 15 << 20;
  public static final int MAX_MESSAGE_BYTES = 16 << 20;

  private SizeLimits() {}

  public static RuntimeFailure requestTooLarge(byte[] request) {
    return new RuntimeFailure.Invalid(
        "a command or query has %d bytes, but at most %d are allowed; send it in parts"
            .formatted(request.length, MAX_REQUEST_BYTES));
  }

  /** Completes a request with its reply, or fails it if the reply is too large. */
  public static void complete(CompletableFuture<ShardReply> request, ShardReply reply) {
    if (reply instanceof ShardReply.Result(byte[] data) && data.length > MAX_REPLY_BYTES) {
      request.completeExceptionally(
          new RuntimeFailure.Invalid(
              "the request was carried out, but its reply has %d bytes and at most %d are allowed; read it in parts"
                  .formatted(data.length, MAX_REPLY_BYTES)));
    } else {
      request.complete(reply);
    }
  }
}
