package io.cusinart.core.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

final class ProtobufWriterTest {

  @Test
  void aNumberOfAnyLengthIsTwoVarintsAndNeedsNoSpareCapacity() {
    for (int field : new int[] {1, 15, 16, 1_000, 2_047, 2_048}) {
      for (int bits = 1; bits < Long.SIZE; bits++) {
        assertEncoding(field, 1L << bits);
        assertEncoding(field, (1L << bits) - 1);
        assertEncoding(field, 0x9E37_79B9_7F4A_7C15L >>> bits);
      }
    }
  }

  private static void assertEncoding(int field, long value) {
    ByteBuf expected = Unpooled.buffer();
    ProtobufWriter.varint(expected, field * 8L);
    ProtobufWriter.varint(expected, value);
    byte[] written = new byte[expected.readableBytes()];

    var _ = new ProtobufWriter(Unpooled.wrappedBuffer(written).clear()).number(field, value);

    assertThat(written).isEqualTo(ByteBufUtil.getBytes(expected));
    var reader = new ProtobufReader(written);
    assertThat(reader.varint()).isEqualTo(field * 8L);
    assertThat(reader.varint()).isEqualTo(value);
  }
}
