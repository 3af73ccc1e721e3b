package io.cusinart.sharding;

import java.io.IOException;
import java.util.Optional;

/**
 * A state machine whose state is larger than the heap. It keeps the bulk of it in append-only
 * files, which must get the same bytes on all replicas, and only a small rest in its snapshots.
 *
 * <p>A snapshot also records the name, length and checksum of each file. After a restart the files
 * therefore have the lengths of the snapshot again, and the commands after it are applied again. A
 * replica that is behind copies only the bytes that it lacks, and a damaged file is replaced by the
 * copy of another replica.
 *
 * <p>Followers also answer {@link #watch}.
 *
 * <p>Put checksums into the content, and call {@code ShardFiles.repair} when one fails; a scrub
 * finds the remaining damage within a day. Read files only in an action that is passed to {@code
 * ShardFiles.submit}. While {@code ShardFiles.hasSpace} is false, {@code prepare} should replace
 * the commands that add data. Commands wait while a shard has more than 16 MiB of queued appends,
 * or less with a small heap.
 */
public interface DiskStateMachine extends ReplicatedStateMachine {

  /** Receives the files of this replica, before any command or snapshot. */
  void open(ShardFiles files);

  /**
   * Returns the free space below which {@link ShardFiles#hasSpace} is false: 256 MiB by default.
   */
  default long minFreeBytes() {
    return 256L << 20;
  }

  /**
   * Computes a damaged file from other files, if it is derived from them like an index. Called on
   * any thread, and may block. The result is used only if it has the file's checksum.
   *
   * @param length the length that the file must have
   */
  default Optional<byte[]> rebuild(String file, long length) throws IOException {
    return Optional.empty();
  }
}
