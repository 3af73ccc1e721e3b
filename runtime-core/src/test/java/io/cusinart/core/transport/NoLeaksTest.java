package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Shows that the detection of leaked buffers works. */
@Tag("slow")
@ExtendWith(NoLeaks.class)
final class NoLeaksTest {

  @Test
  void leakedBufferIsDetected() {
    leakBuffer();

    assertThat(NoLeaks.takeLeaks()).anyMatch(each -> each.startsWith("LEAK:"));
    assertThat(NoLeaks.takeLeaks()).isEmpty();
  }

  private static void leakBuffer() {
    assertThat(ByteBufAllocator.DEFAULT.directBuffer(1).writableBytes()).isEqualTo(1);
  }
}
