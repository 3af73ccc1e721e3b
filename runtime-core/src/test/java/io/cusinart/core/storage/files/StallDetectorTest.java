package io.cusinart.core.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StallDetectorTest {
  private static final long LIMIT = StallDetector.LIMIT.toNanos();

  private long now;
  private final StallDetector disk = new StallDetector(() -> now);

  @Test
  void diskIsStalledFromTheLimitUntilAWriteEnds() {
    now += 5 * LIMIT;
    assertThat(disk.findStall()).isEmpty();
    disk.beginWrite();
    now += LIMIT - 1;
    assertThat(disk.findStall()).isEmpty();
    disk.beginWrite();
    now++;
    assertThat(disk.findStall()).isPresent();
    disk.endWrite();
    assertThat(disk.findStall()).isEmpty();
  }

  @Test
  void slowDiskThatIsNeverIdleIsNotStalled() {
    disk.beginWrite();
    for (int i = 0; i < 10; i++) {
      disk.beginWrite();
      now += LIMIT - 1;
      assertThat(disk.findStall()).isEmpty();
      disk.endWrite();
    }
  }
}
