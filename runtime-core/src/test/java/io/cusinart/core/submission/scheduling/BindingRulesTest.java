package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.scheduling.LateBinding.Demand;
import io.cusinart.core.submission.scheduling.LateBinding.Position;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule by which a task is bound to one of several workers with one thread, or held. */
final class BindingRulesTest {
  private static final WorkerWindows.Lane LANE = new WorkerWindows.Lane(false, 0, false);
  private static final WorkerWindows.Pool IDLE = new WorkerWindows.Pool(1, 1, 0);
  private static final TaskRequest TASK = Views.task(10);
  private static final String NAME = TASK.computation();

  private final WorkerWindows windows = new WorkerWindows(1);
  private final CostModel costs = CostModel.create(Views.SETTINGS);
  private final SplittableRandom random = new SplittableRandom(1);
  private long now;
  private final FailureStreaks failures = new FailureStreaks(() -> now);
  private final LateBinding binding = new LateBinding(windows, Outstanding.NONE, costs, failures);
  private TaskScheduler scheduler = TaskScheduler.create(Views.SETTINGS);
  private ClusterView view = workers(2);

  private static ClusterView workers(int count) {
    return Views.cluster(
        IntStream.rangeClosed(1, count)
            .mapToObj(i -> Views.loaded("w" + i, i, 1, 0, 0))
            .toArray(NodeView[]::new));
  }

  private Optional<Long> place(Demand demand) {
    return binding
        .place(scheduler, view, demand, random)
        .map(each -> ((Decision.Chosen) each).node().incarnation());
  }

  private Optional<Long> place(TaskRequest request) {
    return place(new Demand(request, LANE, Position.ALONE, false));
  }

  private Decision.Chosen placeNow(TaskRequest request) {
    return (Decision.Chosen) binding.placeNow(scheduler, view, request, random);
  }

  private WorkerWindows.Reservation occupy(int worker) {
    return windows.reserve(
        placeNow(Views.request(TASK.cost(), Target.node("w" + worker))), LANE, false);
  }

  private void failOn(long worker, int times) {
    IntStream.range(0, times).forEach(_ -> failures.failed(NAME, worker, ++now, "IOException"));
  }

  /** Makes worker 1 busy, and worker 2 distant. Returns the task of worker 1. */
  private WorkerWindows.Reservation leaveOnlyADistantWorker(long linkMillis, long runMillis) {
    for (int i = 0; i < 8; i++) {
      windows.link(2).observeLatency(linkMillis * Views.MILLI, false);
      if (runMillis > 0) {
        costs.observe(NAME, TASK.inputBytes(), TASK.cost(), 1, runMillis * Views.MILLI);
      }
    }
    return occupy(1);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the near worker is quicker, 100, 10, 0, 0, true",
    "also for a few more tasks, 100, 10, 5, 0, true",
    "but not for many, 100, 10, 20, 0, false",
    "the task has waited as long as it would run, 100, 10, 0, 120, false",
    "the difference may be noise, 50, 100, 0, 0, false",
    "both times are short, 10, 1, 0, 0, false",
    "the run time is unknown, 100, 0, 0, 0, false",
    "but the link is very slow, 600, 0, 0, 0, true"
  })
  void taskWaitsForABusyWorkerOnlyIfThatIsQuicker(
      String why, long linkMillis, long runMillis, int behind, long stalledMillis, boolean waits) {
    leaveOnlyADistantWorker(linkMillis, runMillis);
    var position = new Position(true, behind, stalledMillis * Views.MILLI);
    assertThat(place(new Demand(TASK, LANE, position, false)).isEmpty()).as(why).isEqualTo(waits);
  }

  @Test
  void taskWaitsOnlyForAnEligibleAndHealthyWorker() {
    leaveOnlyADistantWorker(100, 10);
    assertThat(place(Views.request(TASK.cost(), Target.node("w2")))).contains(2L);
    failOn(2, 1);
    assertThat(place(TASK)).isEmpty();
    failOn(1, 1);
    assertThat(place(TASK)).contains(2L);
  }

  @Test
  void taskGoesToItsDistantDataAlthoughANearWorkerIsFree() {
    leaveOnlyADistantWorker(100, 10).release();
    assertThat(place(new Demand(TASK, LANE, Position.ALONE, false, Set.of(new NodeId("w2")))))
        .contains(2L);
  }

  @Test
  void taskWithoutDataAcceptsAnOfferForHolders() {
    assertThat(place(new Demand(TASK, LANE, Position.ALONE.forHolders(), false))).isPresent();
  }

  @Test
  void taskWithoutDeclaredMemoryAlsoGoesToAWorkerWhoseHeapIsPromised() {
    scheduler = TaskScheduler.create(Views.settings("round-robin"));
    long heapBytes = view.up(0).heapMaxBytes();
    TaskRequest large = Views.request(TASK.cost().withMemoryBytes(heapBytes), Target.node("w1"));
    var blocking = new WorkerWindows.Lane(true, 0, false);
    IntStream.range(0, 2).forEach(_ -> windows.reserve(placeNow(large), blocking, false));

    assertThat(IntStream.range(0, 2).mapToObj(_ -> place(TASK).orElseThrow()))
        .containsExactlyInAnyOrder(1L, 2L);
  }

  @Test
  void otherStrategiesDoNotWaitForAQuickerWorker() {
    scheduler = TaskScheduler.create(Views.settings("round-robin"));
    leaveOnlyADistantWorker(100, 10);
    assertThat(place(TASK)).contains(2L);
  }

  @Test
  void taskFindsItsHolderOrTheIdleWorkerAmongMany() {
    view = workers(100);
    windows.report(77, IDLE, IDLE);
    assertThat(place(new Demand(TASK, LANE, Position.ALONE, true))).contains(77L);
    assertThat(place(new Demand(TASK, LANE, Position.ALONE, false, Set.of(new NodeId("w55")))))
        .contains(55L);
  }

  private int countCompared(TaskRequest request) {
    var demand = new Demand(request, LANE, Position.ALONE, false);
    Decision decision = binding.place(scheduler, view, demand, random).orElseThrow();
    return ((Decision.Chosen) decision).evidence().scored().size();
  }

  @Test
  void largeClusterIsSampledUnlessTheTaskDeclaresMemory() {
    view = workers(9);
    assertThat(countCompared(TASK)).isEqualTo(3);
    assertThat(placeNow(TASK).evidence().scored()).hasSize(3);
    assertThat(countCompared(Views.request(TASK.cost().withMemoryBytes(1), Target.anywhere())))
        .isEqualTo(9);
  }

  @Test
  void roundRobinVisitsEveryWorkerOfALargeCluster() {
    view = workers(9);
    scheduler = TaskScheduler.create(Views.settings("round-robin"));
    assertThat(IntStream.range(0, 9).mapToObj(_ -> place(TASK))).doesNotHaveDuplicates();
    assertThat(IntStream.range(0, 9).mapToObj(_ -> placeNow(TASK).node())).doesNotHaveDuplicates();
  }

  @Test
  void hedgeWithoutAnEligibleWorkerIsNotPlaced() {
    assertThat(binding.placeNow(scheduler, workers(0), TASK, random))
        .isInstanceOf(Decision.NoNode.class);
  }

  @Test
  void computationIsRestrictedOnceItsGrowthLimitHoldsATask() {
    occupy(1);
    windows.report(2, new WorkerWindows.Pool(64, 1, 0), IDLE);
    assertThat(place(TASK)).contains(2L);
    assertThat(binding.isRestricted(NAME)).isFalse();

    occupy(2);
    occupy(2);
    assertThat(place(TASK)).isEmpty();
    assertThat(binding.isRestricted(NAME)).isTrue();
  }

  @Test
  void workerIsDoubtfulOnlyAfterItsOwnFailure() {
    failures.succeeded(NAME, 1, now);
    failures.succeeded(NAME, 2, now);
    assertThat(binding.isRestricted(NAME)).isFalse();
    failOn(1, 1);

    assertThat(binding.isRestricted(NAME)).isTrue();
    assertThat(binding.isDoubtful(NAME, 1)).isTrue();
    assertThat(binding.isDoubtful(NAME, 2)).isFalse();
  }

  @Test
  void waitForAHealthyWorkerStartsAgainAfterItWasFree() {
    WorkerWindows.Reservation other = occupy(2);
    failOn(1, 3);
    TaskRequest retry = Views.request(TASK.cost(), Target.anywhere(), 9L);
    assertThat(place(retry)).isEmpty();
    other.release();
    assertThat(place(retry)).contains(2L);

    occupy(2);
    now += 3_000 * Views.MILLI;
    assertThat(place(retry)).isEmpty();
    now += 3_000 * Views.MILLI;
    assertThat(place(retry)).contains(1L);
  }

  private boolean recallsForAnIdleWorker(TaskRequest request, WorkerWindows.Lane lane) {
    return new RecallPolicy(windows, view).hasIdleWorker(request, lane);
  }

  @Test
  void recallNeedsAnEligibleWorkerWithAnIdleThreadInTheRightPoolAndAFreeWindow() {
    var busy = new WorkerWindows.Pool(1, 0, 0);
    windows.report(2, busy, IDLE);
    assertThat(recallsForAnIdleWorker(TASK, LANE)).isFalse();
    assertThat(recallsForAnIdleWorker(TASK, new WorkerWindows.Lane(true, 0, false))).isTrue();

    windows.report(2, IDLE, busy);
    assertThat(recallsForAnIdleWorker(TASK, LANE)).isTrue();
    assertThat(recallsForAnIdleWorker(Views.request(TASK.cost(), Target.node("w1")), LANE))
        .isFalse();
    occupy(2);
    assertThat(recallsForAnIdleWorker(TASK, LANE)).isFalse();
  }

  @Test
  void noTaskIsRecalledForAPoolThatItsComputationHasMadeGrow() {
    windows.report(2, new WorkerWindows.Pool(64, 1, 0), IDLE);
    IntStream.range(0, 32).forEach(_ -> occupy(2));
    assertThat(recallsForAnIdleWorker(TASK, LANE)).isFalse();
  }

  @Test
  void onlyFreeWorkerIsFoundAlthoughTheSampleMissesIt() {
    view = workers(100);
    IntStream.rangeClosed(1, 99).forEach(this::occupy);

    assertThat(place(TASK)).contains(100L);
  }

  @Test
  void workerOfAverageSpeedIsSparedOnlyAtTheEndOfAJob() {
    view = Views.cluster(Views.loaded("w1", 1, 8, 0, 0), Views.loaded("w2", 2, 1, 0, 0));
    for (int i = 0; i < 50; i++) {
      costs.observe(NAME, TASK.inputBytes(), TASK.cost(), 1, 100 * Views.MILLI);
      costs.observe(NAME, TASK.inputBytes(), TASK.cost(), 2, 300 * Views.MILLI);
      costs.observe(NAME, TASK.inputBytes(), TASK.cost(), 3, 900 * Views.MILLI);
    }
    IntStream.range(0, 8).forEach(_ -> occupy(1));

    assertThat(place(new Demand(TASK, LANE, new Position(true, 2, 0), false))).isEmpty();
    assertThat(place(new Demand(TASK, LANE, new Position(true, 3, 0), false))).contains(2L);
  }
}
