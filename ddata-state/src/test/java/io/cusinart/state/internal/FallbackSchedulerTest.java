package io.cusinart.state.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.Registration;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FallbackSchedulerTest {
  private final SimulatedCluster cluster = new SimulatedCluster(2, 1);
  private final FallbackScheduler scheduler =
      new FallbackScheduler(
          cluster.node(1).services().scheduler(), cluster.node(2).services().scheduler());
  private final List<Long> firedAt = new ArrayList<>();

  private Registration after(int seconds) {
    return scheduler.after(
        Duration.ofSeconds(seconds), () -> firedAt.add(cluster.now().toSeconds()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachTimerFiresOnceAndOnTimeAfterTheNodeHasEnded(boolean dropsTimers) {
    after(1);
    after(5);
    Registration cancelled = after(6);
    cluster.advance(Duration.ofSeconds(2));

    if (dropsTimers) {
      cluster.node(1).kill();
    }
    scheduler.onNodeEnded();
    cancelled.close();
    after(7);
    cluster.advance(Duration.ofMinutes(1));

    assertThat(firedAt).containsExactly(1L, 5L, 9L);
  }
}
