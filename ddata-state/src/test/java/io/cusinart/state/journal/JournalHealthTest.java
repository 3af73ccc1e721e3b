package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.storage.files.StallDetector;
import org.junit.jupiter.api.Test;

final class JournalHealthTest {
  private long now;
  private final JournalHealth health = new JournalHealth(() -> now);

  @Test
  void onlyWorkerWaitsForADiskThatHangsButNotForOneThatHasFailed() {
    health.stalls().beginWrite();
    now += StallDetector.LIMIT.toNanos();
    assertThat(health.findRefusal(() -> true)).isPresent();
    assertThat(health.findRefusal(() -> false)).isEmpty();

    health.onFailure("read-only");
    assertThat(health.findRefusal(() -> false)).contains("read-only");
  }
}
