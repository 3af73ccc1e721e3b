package io.cusinart.sharding.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SnapshotAdmissionTest {

  private static final long MIB = 1 << 20;

  @Test
  void snapshotsWaitUntilTheyFitTogetherUnlessTheyAreSmall() {
    var admission = new SnapshotAdmission();

    assertThat(admission.admit(30 * MIB, 50 * MIB, 0)).isTrue();
    assertThat(admission.admit(30 * MIB, 50 * MIB, 1)).isFalse();
    assertThat(admission.admit(1_000, 0, 2)).isTrue();
    assertThat(admission.admit(30 * MIB, 50 * MIB, Duration.ofSeconds(3).toNanos())).isTrue();
  }

  @Test
  void snapshotLeavesSpaceForTheLogOfDeletions() {
    assertThat(new SnapshotAdmission().admit(20 * MIB, 31 * MIB, 0)).isFalse();
  }
}
