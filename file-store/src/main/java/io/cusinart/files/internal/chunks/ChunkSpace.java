package io.cusinart.files.internal.chunks;

import io.cusinart.core.storage.datadir.DiskSpace;
import java.util.Optional;

/**
 * The part of a disk that chunks may still use. They leave a reserve of bytes and of inodes, so
 * that the node can start, record deletions and append to its logs. Immutable.
 *
 * @param bytes the free bytes beyond the reserve
 * @param lacksInodes whether only the reserve of inodes is left
 * @param cause what is reserved, in words
 */
public record ChunkSpace(long bytes, boolean lacksInodes, String cause) {

  static final ChunkSpace UNKNOWN = new ChunkSpace(0, false, "its free space cannot be measured");

  private static final long MAX_RESERVE_BYTES = 1L << 30;
  private static final int RESERVE_PARTS = 20;
  private static final long MAX_RESERVE_INODES = 10_000;
  private static final int INODE_RESERVE_PARTS = 10;

  /**
   * Subtracts the reserves.
   *
   * @param logBytes the free bytes below which the node's commit log refuses appends
   */
  static ChunkSpace of(DiskSpace disk, Optional<Inodes> inodes, long logBytes) {
    long own = Math.min(MAX_RESERVE_BYTES, disk.total() / RESERVE_PARTS);
    // A disk that is too small for the log even when it is empty can still hold chunks.
    long forLog = logBytes < disk.total() - own ? logBytes : 0;
    long bytes = Math.max(0, disk.usable() - own - forLog);
    if (inodes.filter(each -> each.usable() <= reserveOf(each)).isPresent()) {
      return new ChunkSpace(
          bytes,
          true,
          "%s inodes are free, and chunks leave %s; each object needs one, see `df -i`"
              .formatted(inodes.get().usable(), reserveOf(inodes.get())));
    }
    String cause =
        "chunks leave %s MiB free".formatted((own + forLog) >> 20)
            + (forLog == 0 ? "" : ", of which the commit log needs " + (forLog >> 20));
    return new ChunkSpace(bytes, false, cause);
  }

  private static long reserveOf(Inodes inodes) {
    return Math.min(MAX_RESERVE_INODES, inodes.total() / INODE_RESERVE_PARTS);
  }

  /** Returns the space for new chunks. */
  long freeBytes() {
    return lacksInodes ? 0 : bytes;
  }

  /** Returns the reason why another block does not fit; empty if it does. */
  public String describeShortage() {
    return freeBytes() < ChunkStore.BLOCK_BYTES ? cause : "";
  }
}
