package io.cusinart.sharding.internal.storage;

import io.cusinart.core.storage.datadir.DiskSpace;

/**
 * The free space of a disk, and the part of it that new data must leave for deletions and
 * snapshots. Immutable.
 */
public record DiskReserve(long freeBytes, long reservedBytes) {

  /** The reserve of a node without a disk, or with one that cannot be measured. */
  static final DiskReserve NONE = new DiskReserve(Long.MAX_VALUE, 0);

  /** Holds a further file for the logs and one for the snapshots, and the writes under way. */
  private static final long MIN_BYTES = 32L << 20;

  /** On usual disks, these two keep the reserve below what chunks and the commit log leave. */
  private static final long MAX_BYTES = 128L << 20;

  private static final int DISK_PARTS = 32;

  /** Returns the reserve on a disk: the configured one, or one by the disk's size if that is 0. */
  static DiskReserve of(DiskSpace disk, long configuredBytes) {
    long usual = Math.clamp(disk.total() / DISK_PARTS, MIN_BYTES, MAX_BYTES);
    // A very small disk would otherwise be full from the start.
    long reserved = configuredBytes > 0 ? configuredBytes : Math.min(usual, disk.total() / 2);
    return new DiskReserve(disk.usable(), reserved);
  }
}
