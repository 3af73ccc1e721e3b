package io.cusinart.kvs;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls that the bulk methods of all threads have in flight on one client, so that they
 * never fill its queues. Thread-safe; never blocks.
 */
final class BulkWindow {

  /** A quarter of what the queue of one shard takes. */
  static final int MAX_BYTES = 16 << 20;

  /** Enough for each shard to get about a thousand keys for one forced write. */
  static final int MAX_CALLS = 16_384;

  private int calls;
  private long bytes;

  /** Not null from the time that the window is full until a quarter of it is free. */
  private @Nullable CompletableFuture<Boolean> room;

  /** Admits a call of this size, or returns a stage after which the caller must try again. */
  synchronized Optional<CompletionStage<Boolean>> tryEnter(int size) {
    if (room == null && calls < MAX_CALLS && bytes < MAX_BYTES) {
      calls++;
      bytes += size;
      return Optional.empty();
    }
    if (room == null) {
      room = new CompletableFuture<>();
    }
    return Optional.of(room);
  }

  /** Records the end of an admitted call. */
  synchronized void leave(int size) {
    calls--;
    bytes -= size;
    if (room != null && calls <= MAX_CALLS / 4 * 3 && bytes <= MAX_BYTES / 4 * 3) {
      room.complete(true);
      room = null;
    }
  }
}
