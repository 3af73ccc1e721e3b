package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.chunks.ChunkDownload;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.LocatedObject;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of an object chunk by chunk. Its lease keeps the chunks while it is open, even if
 * the object is deleted. Not thread-safe.
 */
public final class ContentReader extends InputStream {

  private final FileStore store;
  private final Leases.Lease lease;
  private final List<ChunkLocation> chunks;
  private final long to;

  /** The position in the object of the first byte that no block has had. */
  private long position;

  /** The index of a chunk that begins at or before the position, and its offset in the object. */
  private int chunkIndex;

  private long chunkOffset;
  private int blockBytes = ChunkStore.BLOCK_BYTES;
  private @Nullable ChunkDownload download;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private volatile boolean closed;

  ContentReader(FileStore store, LocatedObject object, long from, long to) {
    this.store = store;
    this.lease = store.leases().open();
    this.chunks = object.chunks();
    this.chunkOffset = object.offset();
    this.position = Math.max(from, chunkOffset);
    this.to = Math.min(to, chunkOffset + chunks.stream().mapToLong(ChunkLocation::length).sum());
    object.chunks().forEach(each -> lease.add(each.id()));
  }

  /** Sets the size of the blocks before the first read: one frame, or the usual size. */
  public void setBlockBytes(int bytes) {
    blockBytes = bytes;
  }

  /** Returns the next block, which is empty at the end. Must not be mixed with other reads. */
  public byte[] nextBlock() {
    requireOpen();
    if (position >= to) {
      return new byte[0];
    }
    ChunkDownload current = download;
    if (current == null || !current.hasNext()) {
      current = beginDownload();
      download = current;
    }
    byte[] next = current.next();
    position += next.length;
    return next;
  }

  private void requireOpen() {
    if (closed) {
      throw new RuntimeFailure.Invalid("the object's stream is closed; open a new one");
    }
  }

  private ChunkDownload beginDownload() {
    while (chunkOffset + chunks.get(chunkIndex).length() <= position) {
      chunkOffset += chunks.get(chunkIndex++).length();
    }
    ChunkLocation chunk = chunks.get(chunkIndex);
    int first = (int) (position - chunkOffset);
    int end = Math.clamp(to - chunkOffset, 0, chunk.length());
    return new ChunkDownload(store.peers(), store.directory(), chunk, first, end, blockBytes);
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

  /** Skips as many bytes as the range has left, and requests none of them. */
  @Override
  public long skip(long count) {
    if (count <= block.remaining()) {
      int buffered = (int) Math.max(0, count);
      block.position(block.position() + buffered);
      return buffered;
    }
    requireOpen();
    long ahead = Math.clamp(to - position, 0, count - block.remaining());
    long skipped = block.remaining() + ahead;
    block = ByteBuffer.allocate(0);
    position += ahead;
    ChunkDownload current = download;
    if (current != null) {
      current.skip(ahead);
    }
    return skipped;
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
