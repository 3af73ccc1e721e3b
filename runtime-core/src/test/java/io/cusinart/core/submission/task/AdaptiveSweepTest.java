package io.cusinart.core.submission.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class AdaptiveSweepTest {

  private final AdaptiveSweep sweeping = new AdaptiveSweep();
  private final AtomicInteger starts = new AtomicInteger();

  @Test
  void actorKeepsSweepingFrequentlyWhileThereIsWork() {
    sweeping.startFrequentSweeps(starts::incrementAndGet);

    assertThat(sweeping.maySlowDown(() -> false)).isFalse();
    sweeping.requestFrequentSweeps();

    assertThat(starts).hasValue(0);
  }

  @Test
  void newWorkRestartsFrequentSweepsOnce() {
    sweeping.startFrequentSweeps(starts::incrementAndGet);

    assertThat(sweeping.maySlowDown(() -> true)).isTrue();
    sweeping.requestFrequentSweeps();
    sweeping.requestFrequentSweeps();

    assertThat(starts).hasValue(1);
  }

  @Test
  void restartedActorSweepsFrequently() {
    sweeping.startFrequentSweeps(starts::incrementAndGet);
    sweeping.maySlowDown(() -> true);
    sweeping.startFrequentSweeps(starts::incrementAndGet);

    sweeping.requestFrequentSweeps();

    assertThat(starts).hasValue(0);
  }

  /**
   * Work added after the sweep and before the slow-down must be noticed. Fails if maySlowDown does
   * not check a second time.
   */
  @Test
  void workAddedWhileTheActorSlowsDownIsNoticed() {
    var added = new AtomicBoolean();
    sweeping.startFrequentSweeps(starts::incrementAndGet);

    boolean rests =
        sweeping.maySlowDown(() -> {
          boolean idle = !added.getAndSet(true);
          sweeping.requestFrequentSweeps();
          return idle;
        });

    assertThat(rests && starts.get() == 0).as("it rests, and nobody starts it").isFalse();
  }
}
