package io.cusinart.state.internal.handles;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how often a client reads a collection without aliases. */
final class AliasScansTest {
  @Test
  void scansSlowDownToOneAMinute() {
    var scans = new AliasScans();
    long second = Duration.ofSeconds(1).toNanos();
    int inSecondHour = 0;
    for (long now = 0; now < 7_200 * second; now += second) {
      if (scans.isDue(now)) {
        scans.onScanned(now, now, 0, false);
        inSecondHour += now >= 3_600 * second ? 1 : 0;
      }
    }

    assertThat(inSecondHour).isEqualTo(60);
  }
}
