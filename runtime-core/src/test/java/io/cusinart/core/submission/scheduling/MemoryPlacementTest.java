package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Target;
import io.cusinart.core.health.LoadReport;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Places tasks that declare 600 bytes on workers with four threads and a heap of 1,000. */
final class MemoryPlacementTest {

  private static final WorkerWindows.Lane LANE = new WorkerWindows.Lane(false, 0, false);
  private static final TaskRequest LARGE =
      Views.request(ComputationCost.MEDIUM.withMemoryBytes(600), Target.anywhere());

  private final WorkerWindows windows = new WorkerWindows(4);
  private final TaskScheduler scheduler = TaskScheduler.create(Views.SETTINGS);
  private final CostModel costs = CostModel.create(Views.SETTINGS);
  private final LateBinding binding = new LateBinding(windows, Outstanding.NONE, costs);
  private final SplittableRandom random = new SplittableRandom(1);

  private static NodeView worker(String name, long incarnation, long usedBytes) {
    var load = new LoadReport(incarnation, 4, 0, usedBytes, 1_000, 0, 0, 0, 0, 0, 0, null);
    return new NodeView(Views.info(name, incarnation), Optional.of(load), 0);
  }

  private Decision.Chosen bind(ClusterView view) {
    var demand = new LateBinding.Demand(LARGE, LANE, LateBinding.Position.ALONE, false);
    return (Decision.Chosen) binding.place(scheduler, view, demand, random).orElseThrow();
  }

  @Test
  void workerWhoseHeapMayHoldGarbageIsAskedIfThereIsNoOther() {
    ClusterView view = Views.cluster(worker("a", 1, 900));

    assertThat(bind(view).placement().candidates().getFirst().veto()).isEmpty();
    assertThat(scheduler.place(view, LARGE, Outstanding.NONE, costs, 0, random))
        .isInstanceOf(Decision.Chosen.class);
  }

  @Test
  void workerWithFreeHeapIsPreferredUntilItsMemoryIsTaken() {
    ClusterView view = Views.cluster(worker("a", 1, 900), worker("b", 2, 0));

    Decision.Chosen first = bind(view);
    WorkerWindows.Reservation reservation = windows.reserve(first, LANE, true);
    assertThat(first.node().incarnation()).isEqualTo(2);
    assertThat(bind(view).node().incarnation()).isEqualTo(1);

    reservation.release();
    assertThat(bind(view).node().incarnation()).isEqualTo(2);
  }

  @Test
  void largeTaskIsRecalledOnlyForAnEntirelyIdleWorker() {
    ClusterView view = Views.cluster(worker("a", 1, 0));
    var unused = new WorkerWindows.Pool(4, 4, 0);

    windows.report(1, new WorkerWindows.Pool(4, 3, 0), unused);
    assertThat(new RecallPolicy(windows, view).hasIdleWorker(LARGE, LANE)).isFalse();

    windows.report(1, unused, unused);
    assertThat(new RecallPolicy(windows, view).hasIdleWorker(LARGE, LANE)).isTrue();
  }
}
