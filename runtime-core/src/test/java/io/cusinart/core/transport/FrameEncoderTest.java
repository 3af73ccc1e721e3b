package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class FrameEncoderTest {

  private final List<ByteBuf> allocated = new ArrayList<>();
  private final Random random = new Random(TestSeed.get());

  private final AbstractByteBufAllocator allocator =
      new AbstractByteBufAllocator() {
        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
          throw new UnsupportedOperationException("frames are direct");
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
          allocated.add(Unpooled.directBuffer(initialCapacity, maxCapacity));
          return allocated.getLast();
        }

        @Override
        public boolean isDirectBufferPooled() {
          return false;
        }
      };

  @AfterEach
  void allBuffersAreReleased() {
    assertThat(allocated).allMatch(each -> each.refCnt() == 0);
  }

  /** Encodes a body of random bytes followed by zeros, and returns whether it got shorter. */
  private boolean compresses(FrameEncoder encoder, int randomBytes) {
    var prefix = new byte[randomBytes];
    random.nextBytes(prefix);
    ByteBuf frame = FrameEncoder.begin(allocator, FrameKind.MORE, FrameEncoder.TARGET_BODY);
    frame.writeBytes(Arrays.copyOf(prefix, FrameEncoder.TARGET_BODY));
    ByteBuf sent = encoder.end(allocator, frame);
    boolean shorter = FrameEncoder.bodyBytes(sent) < FrameEncoder.TARGET_BODY;
    sent.release();
    return shorter;
  }

  @ParameterizedTest
  @EnumSource(names = {"LZ4", "ZSTD"})
  void onlyTheFirstOfManyIncompressibleBodiesIsTriedAsAWhole(CompressionStrategy compression) {
    var encoder = new FrameEncoder(compression, 0);

    for (int i = 0; i < 10; i++) {
      assertThat(compresses(encoder, FrameEncoder.TARGET_BODY)).isFalse();
    }

    assertThat(allocated)
        .filteredOn(each -> each.capacity() >= FrameEncoder.TARGET_BODY)
        .hasSize(10 + 1);
  }

  @ParameterizedTest
  @EnumSource(names = {"LZ4", "ZSTD"})
  void compressionResumesInTheBodyInWhichCompressibleBytesBegin(CompressionStrategy compression) {
    var encoder = new FrameEncoder(compression, 0);

    assertThat(compresses(encoder, FrameEncoder.TARGET_BODY)).isFalse();
    assertThat(compresses(encoder, FrameEncoder.TARGET_BODY)).isFalse();
    assertThat(compresses(encoder, FrameEncoder.TARGET_BODY / 2)).isTrue();
    assertThat(compresses(encoder, 0)).isTrue();
  }
}
