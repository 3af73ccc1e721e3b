package io.cusinart.files.internal.chunks;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.RefusedException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;

/** The chunks that one node holds. Thread-safe; all methods may block. */
public interface ChunkStore {

  /** The unit of checksums. A write begins at a multiple of it. */
  int FRAME_BYTES = 64 << 10;

  /** The unit of transfers between nodes. */
  int BLOCK_BYTES = 4 * FRAME_BYTES;

  /** The stage of a chunk's copy. A late writer and a repair never share a file. */
  enum Stage {
    UPLOADING,
    REPAIRING,
    SEALED
  }

  /** A copy of a chunk. */
  record Copy(ChunkId id, Stage stage) {}

  /**
   * Writes a block of a copy that is not sealed. Blocks may arrive in any order.
   *
   * @throws RefusedException if the disk is full
   * @throws UncheckedIOException if it fails
   */
  void write(Copy copy, int offset, byte[] block);

  /** Writes the last block after all others, and makes the copy durable and readable. */
  void seal(Copy copy, int offset, byte[] block);

  /**
   * Returns verified bytes of a sealed copy.
   *
   * @throws RuntimeFailure.Corrupt if the copy is missing or damaged
   * @throws UncheckedIOException if it cannot be opened now
   */
  byte[] read(ChunkId id, int offset, int length);

  /** Returns whether there is a sealed copy of this length in which no read has found damage. */
  boolean holds(ChunkId id, int length);

  /** Passes all copies to an action, in pages whose chunks have one shard. */
  void forEachPage(Consumer<List<Copy>> action);

  /** Deletes a copy, if it exists. */
  void delete(Copy copy);

  /** Returns the space that is left for chunks. */
  long freeBytes();

  /** Reads a whole copy, and returns whether it is intact. */
  default boolean verify(ChunkId id, int length) {
    try {
      for (int offset = 0; offset < length; offset += BLOCK_BYTES) {
        var _ = read(id, offset, Math.min(BLOCK_BYTES, length - offset));
      }
      return true;
    } catch (RuntimeFailure.Corrupt _) {
      return false;
    }
  }
}
