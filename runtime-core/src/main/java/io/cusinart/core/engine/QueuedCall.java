package io.cusinart.core.engine;

import io.cusinart.core.execution.Tells;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An unanswered call of an actor. Immutable by convention.
 *
 * @param bytes empty for the call that closes the actor
 * @param result null for a tell
 * @param tells null unless it is a tell
 * @param awaited whether its sender blocks until it has the outcome
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record QueuedCall(
    byte[] bytes,
    ActorTasks.Context context,
    @Nullable CompletableFuture<@Nullable Object> result,
    Tells.@Nullable Stream tells,
    boolean awaited)
    implements CallQueue.Call {

  /** The heap that a queued call takes apart from its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  @Override
  public int size() {
    return bytes.length + OVERHEAD_BYTES;
  }

  @Override
  public Map<String, String> headers() {
    return context.origin().headers();
  }

  boolean closes() {
    return bytes.length == 0;
  }
}
