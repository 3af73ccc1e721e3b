package io.cusinart.core.internal.blocks;

import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.Payload;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the shared result of one attempt from the store of a child JVM to that of its worker, chunk
 * by chunk. Each side has an object of its own. Not thread-safe.
 */
public final class ResultTransfer {

  /** The next bytes of a part. The first chunk of a result has none. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Chunk(int partCount, int part, byte[] bytes, boolean endsBlock) {}

  private final BlockStore store;
  private final BlockKey key;
  private @Nullable StoredValue received;
  private Optional<String> problem = Optional.empty();

  ResultTransfer(BlockStore store, TaskId task, int attempt) {
    this.store = store;
    this.key = new BlockKey(task, attempt, BlockKey.ALL);
  }

  /** Passes on the result and deletes it, if the attempt has stored one. Blocks. */
  public void send(Consumer<Chunk> receiver) {
    StoredValue value = store.pin(new BlockKey(key.run(), key.attempt(), 0));
    if (value == null) {
      return;
    }
    try {
      int parts = value.parts.size();
      receiver.accept(new Chunk(parts, 0, new byte[0], false));
      for (int part = 0; part < parts; part++) {
        for (int next = 0; store.hasChunk(value, part, next); ) {
          List<BlockStore.Piece> pieces = store.read(value, part, next, BlockStore.MAX_CHUNK_BYTES);
          for (BlockStore.Piece each : pieces) {
            receiver.accept(new Chunk(parts, part, each.bytes().bytes(), each.endsBlock()));
          }
          next += pieces.size();
        }
      }
    } finally {
      store.release(key.run());
      store.unpin(value);
    }
  }

  /** Stores a chunk, unless an earlier one has found no room. May block. */
  public void receive(Chunk chunk) {
    if (received == null) {
      received = new StoredValue(key, chunk.partCount(), StoredValue.Kind.ORIGINAL);
    }
    try {
      if (problem.isEmpty()) {
        store.append(received, chunk.part(), new Payload(chunk.bytes()), chunk.endsBlock());
      }
    } catch (StoreFullException full) {
      problem = Optional.of(String.valueOf(full.getMessage()));
    }
  }

  /** Publishes a complete result, and deletes any other. Returns the reason if it had no room. */
  public Optional<String> finish(boolean complete) {
    if (received != null) {
      if (complete && problem.isEmpty()) {
        store.publish(received);
      }
      store.unpin(received);
    }
    return problem;
  }
}
