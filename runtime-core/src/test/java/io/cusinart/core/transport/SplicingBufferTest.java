package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
final class SplicingBufferTest {

  @Test
  void fieldsAfterALargeArrayAllocateLittleMemory() {
    ByteBuf buffer = new SplicingBuffer();
    try {
      new ProtobufWriter(buffer).number(1, 1).bytes(2, new byte[Peers.MIB]).fixed(3, 7);

      assertThat(buffer.capacity() - buffer.readableBytes()).isLessThanOrEqualTo(1_024);
    } finally {
      buffer.release();
    }
  }

  @Test
  void bytesEqualThoseWrittenToAPlainBuffer() {
    Random random = Peers.random("SplicingBufferTest");
    for (int i = 0; i < 20; i++) {
      ByteBuf spliced = new SplicingBuffer();
      ByteBuf plain = Unpooled.buffer();
      try {
        // Some messages have more arrays than the buffer has components.
        for (int field = random.nextInt(1, 200); field > 0; field--) {
          byte[] value = new byte[random.nextInt(random.nextBoolean() ? 2_000 : 60_000)];
          random.nextBytes(value);
          new ProtobufWriter(spliced).bytes(field, value);
          new ProtobufWriter(plain).bytes(field, value);
        }

        assertThat(ByteBufUtil.equals(spliced, plain)).isTrue();
      } finally {
        spliced.release();
        plain.release();
      }
    }
  }
}
