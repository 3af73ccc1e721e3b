package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Places tasks whose 10 MB are on worker a, so that a fetch takes 100 ms and the wait 500 ms. */
final class HolderDelayTest {

  private static final WorkerWindows.Lane LANE = new WorkerWindows.Lane(false, 0, false);

  private final WorkerWindows windows = new WorkerWindows(4);
  private final TaskScheduler scheduler = TaskScheduler.create(Views.SETTINGS);
  private final LateBinding binding =
      new LateBinding(windows, Outstanding.NONE, CostModel.create(Views.SETTINGS));
  private final ClusterView view =
      Views.cluster(Views.loaded("a", 1, 1, 0, 0), Views.loaded("b", 2, 1, 0, 0));

  /** Returns the worker that gets the task, whose thread is then taken. */
  private Optional<String> place(String holder, long readyMillis, long nowMillis) {
    var delay =
        new LateBinding.Delay(10_000_000, readyMillis * Views.MILLI, nowMillis * Views.MILLI);
    var demand =
        new LateBinding.Demand(
            Views.task(10),
            LANE,
            LateBinding.Position.ALONE,
            false,
            Set.of(new NodeId(holder)),
            delay,
            null);
    Optional<Decision.Chosen> chosen =
        binding
            .place(scheduler, view, demand, new SplittableRandom(1))
            .map(Decision.Chosen.class::cast);
    chosen.ifPresent(each -> windows.reserve(each, LANE, false));
    return chosen.map(each -> each.node().id().value());
  }

  @Test
  void anIdleWorkerTakesATaskOfABusyHolderOnlyAfterBothHaveWaited() {
    assertThat(place("a", 0, 0)).contains("a");

    assertThat(place("a", 0, 400)).isEmpty();
    assertThat(place("a", 500, 600)).isEmpty();
    assertThat(place("a", 0, 600)).contains("b");
  }

  @Test
  void noTaskWaitsForAHolderThatCannotRunIt() {
    assertThat(place("client", 0, 0)).isPresent();
  }
}
