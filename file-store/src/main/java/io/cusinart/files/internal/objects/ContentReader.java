package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.chunks.ChunkDownload;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.LocatedObject;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of an object chunk by chunk. Its lease keeps the chunks while it is open, even if
 * the object is deleted. Not thread-safe.
 */
public final class ContentReader extends InputStream {

  private final FileStore store;
  private final Leases.Lease lease;
  private final Iterator<ChunkLocation> chunks;
  private final long from;
  private final long to;
  private long chunkOffset;
  private int blockBytes = ChunkStore.BLOCK_BYTES;
  private @Nullable ChunkDownload download;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private volatile boolean closed;

  ContentReader(FileStore store, LocatedObject object, long from, long to) {
    this.store = store;
    this.lease = store.leases().open();
    this.chunks = object.chunks().iterator();
    this.chunkOffset = object.offset();
    this.from = from;
    this.to = to;
    object.chunks().forEach(each -> lease.add(each.id()));
  }

  /** Sets the size of the blocks before the first read: one frame, or the usual size. */
  public void setBlockBytes(int bytes) {
    blockBytes = bytes;
  }

  /** Returns the next block, which is empty at the end. Must not be mixed with other reads. */
  public byte[] nextBlock() {
    if (closed) {
      throw new RuntimeFailure.Invalid("the object's stream is closed; open a new one");
    }
    ChunkDownload current = download;
    while (current == null || !current.hasNext()) {
      if (!chunks.hasNext()) {
        return new byte[0];
      }
      ChunkLocation chunk = chunks.next();
      int first = Math.clamp(from - chunkOffset, 0, chunk.length());
      int end = Math.clamp(to - chunkOffset, 0, chunk.length());
      current = new ChunkDownload(store.peers(), store.directory(), chunk, first, end, blockBytes);
      download = current;
      chunkOffset += chunk.length();
    }
    return current.next();
  }

  /** Writes the rest of the range. */
  public void copyTo(ContentWriter target) {
    for (byte[] next = nextBlock(); next.length > 0; next = nextBlock()) {
      target.write(next, 0, next.length);
    }
  }

  private boolean fill() {
    if (!block.hasRemaining()) {
      block = ByteBuffer.wrap(nextBlock());
    }
    return block.hasRemaining();
  }

  @Override
  public int read() {
    return fill() ? Byte.toUnsignedInt(block.get()) : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, target.length);
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, block.remaining());
    block.get(target, offset, count);
    return count;
  }

  @Override
  public int available() {
    return block.remaining();
  }

  /** Ends the lease. May be called by any thread. */
  @Override
  public void close() {
    closed = true;
    lease.close();
  }
}
