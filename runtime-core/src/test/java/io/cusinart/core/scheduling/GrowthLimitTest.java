package io.cusinart.core.scheduling;

import static io.cusinart.core.scheduling.ManualSubmitter.LANE;
import static io.cusinart.core.scheduling.ManualSubmitter.demand;
import static io.cusinart.core.scheduling.ManualSubmitter.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import io.cusinart.core.scheduling.LateBinding.Demand;
import io.cusinart.core.scheduling.LateBinding.Position;
import org.junit.jupiter.api.Test;

/** Tests how much of a grown pool a computation uses. */
final class GrowthLimitTest {
  private static final Demand TASK = demand(request(0, Target.anywhere()));

  private final ManualSubmitter submitter = new ManualSubmitter(3);

  private void grow(long worker) {
    var pool = new WorkerWindows.Pool(64, 62, 0);
    submitter.windows.report(worker, pool, pool);
  }

  @Test
  void aPoolThatGrowsAloneGetsTwiceItsThreadsForEachComputationAndDepth() {
    submitter.fill(TASK);
    grow(1);
    var nested = new WorkerWindows.Lane(false, 1, false);

    assertThat(submitter.fill(TASK)).containsExactly(1L, 1L);
    assertThat(submitter.fill(new Demand(TASK.request(), nested, Position.ALONE, false)))
        .contains(1L);
    assertThat(submitter.fill(demand(Views.task(100)))).hasSize(60);
  }

  @Test
  void tasksThatWaitEverywhereGetAllThreads() {
    grow(1);
    grow(2);
    grow(3);
    assertThat(submitter.fill(TASK)).hasSize(3 * 64);
  }

  @Test
  void theLimitRisesWhileTheQueueStandsStill() {
    submitter.fill(TASK);
    grow(1);
    submitter.fill(TASK);
    var stalled = new Position(true, 0, 60_000 * Views.MILLI);

    assertThat(submitter.fill(new Demand(TASK.request(), LANE, stalled, false))).hasSize(2);
  }
}
