package io.cusinart.files.internal.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;

/** A stream whose bytes are produced block by block. Not thread-safe. */
final class BlockStream extends InputStream {

  /** The producer of the bytes. */
  interface Source {

    /** Returns the next block, which may have no bytes; empty at the end. */
    Optional<ByteBuffer> nextBlock() throws IOException;
  }

  private final Source source;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private boolean ended;

  BlockStream(Source source) {
    this.source = source;
  }

  private boolean fill() throws IOException {
    while (!block.hasRemaining() && !ended) {
      Optional<ByteBuffer> next = source.nextBlock();
      ended = next.isEmpty();
      block = next.orElse(block);
    }
    return block.hasRemaining();
  }

  @Override
  public int read() throws IOException {
    return fill() ? Byte.toUnsignedInt(block.get()) : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, target.length);
    int count = length > 0 && fill() ? Math.min(length, block.remaining()) : 0;
    block.get(target, offset, count);
    return count == 0 && length > 0 ? -1 : count;
  }
}
