package io.cusinart.sharding.internal.storage;

import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;

/**
 * Cuts a snapshot into parts. Waits for the disk when too much of it is under way; runs on a thread
 * of its own. Never waits for a storage in memory, such as that of a single-threaded simulation.
 * Not thread-safe.
 */
public final class SnapshotWriter extends OutputStream {

  /** Up to 4 MiB, but only 1/256 of the heap, since all shards may write at the same time. */
  private static final int MAX_PARTS_UNDER_WAY =
      Math.clamp(Runtime.getRuntime().maxMemory() / 256 / SnapshotStore.PART_BYTES, 1, 16);

  private final SnapshotStore.Writer target;
  private final byte[] part = new byte[SnapshotStore.PART_BYTES];
  private int length;
  private int partsUnderWay;

  public SnapshotWriter(SnapshotStore.Writer target) {
    this.target = target;
  }

  @Override
  public void write(int value) {
    part[length++] = (byte) value;
    if (length == part.length) {
      flushPart();
    }
  }

  @Override
  public void write(byte[] bytes, int offset, int count) {
    for (int from = offset, end = offset + count; from < end; ) {
      int copied = Math.min(end - from, part.length - length);
      System.arraycopy(bytes, from, part, length, copied);
      length += copied;
      from += copied;
      if (length == part.length) {
        flushPart();
      }
    }
  }

  private void flushPart() {
    target.append(part, length);
    length = 0;
    partsUnderWay++;
    if (partsUnderWay == MAX_PARTS_UNDER_WAY && !target.isInMemory()) {
      partsUnderWay = 0;
      awaitDisk();
    }
  }

  private void awaitDisk() {
    var durable = new CompletableFuture<Void>();
    target.sync(failure -> {
      if (failure.isPresent()) {
        durable.completeExceptionally(failure.get());
      } else {
        durable.complete(null);
      }
    });
    var _ = durable.join();
  }

  /** Adds the last part. */
  public void finish() {
    if (length > 0) {
      target.append(part, length);
      length = 0;
    }
  }
}
