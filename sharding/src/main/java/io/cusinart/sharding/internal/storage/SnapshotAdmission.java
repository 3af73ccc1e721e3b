package io.cusinart.sharding.internal.storage;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether the disk has space for another snapshot. One that does not fit would stop all
 * replicas of the service, although they can go on with a longer log. Thread-safe.
 */
final class SnapshotAdmission {

  /** Snapshots grow by whole segments, and must leave the log's reserve and its next segment. */
  private static final long MARGIN_BYTES = 18L << 20;

  /** The time for which an admitted snapshot may not yet show in the free space. */
  private static final long PENDING_NANOS = TimeUnit.SECONDS.toNanos(2);

  private long pendingBytes;
  private long admittedNanos;

  /** Always admits a small snapshot, since that frees the space of data that was deleted. */
  synchronized boolean admit(long bytes, long freeBytes, long nowNanos) {
    if (bytes <= SnapshotStore.PART_BYTES) {
      return true;
    }
    if (nowNanos - admittedNanos > PENDING_NANOS) {
      pendingBytes = 0;
    }
    if (pendingBytes + bytes + MARGIN_BYTES > freeBytes) {
      return false;
    }
    pendingBytes += bytes;
    admittedNanos = nowNanos;
    return true;
  }
}
