package io.cusinart.core.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * The heap buffer of a large message, which refers to large arrays instead of copying them. Not
 * thread-safe.
 *
 * <p>Netty grows a full buffer to the next power of two, so a single byte written after an array of
 * 1 MiB would allocate another MiB. This buffer reserves space for the fields that follow an array.
 */
final class SplicingBuffer extends CompositeByteBuf {

  private static final int MAX_COMPONENTS = 64;
  private static final int TRAILING_BYTES = 1_024;

  SplicingBuffer() {
    super(UnpooledByteBufAllocator.DEFAULT, /* direct= */ false, MAX_COMPONENTS);
  }

  @Override
  public CompositeByteBuf addComponent(boolean increaseWriterIndex, ByteBuf buffer) {
    super.addComponent(increaseWriterIndex, buffer);
    return capacity(capacity() + TRAILING_BYTES);
  }
}
