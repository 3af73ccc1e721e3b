package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.MILLI;
import static io.cusinart.core.submission.SteppedSubmitter.NAME;
import static io.cusinart.core.submission.SteppedSubmitter.TASK;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.placement.JobWindow;
import io.cusinart.core.submission.scheduling.ClusterView;
import io.cusinart.core.submission.task.AttemptResult;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the limits and the costs of a submitter that has many workers. */
final class LargeClusterTest {

  private static final int WORKERS = 200;

  @RegisterExtension final LogRecorder log = new LogRecorder(TaskWarnings.class.getName());

  private SteppedSubmitter submitter = new SteppedSubmitter(WORKERS);

  private void sweep(int times) {
    for (int i = 0; i < times; i++) {
      submitter.pass(50);
      submitter.tasks.sweep(submitter.tick());
    }
  }

  private void reportProcessors(long worker, int processors) {
    submitter.views.updateLoad(
        new LoadReport(worker, processors, 0, 0, 1L << 30, 0, 0, 0, 0, 0, 0, null));
  }

  private JobWindow windowOf(boolean blocking) {
    return submitter.tasks.jobWindows().window(blocking, () -> {});
  }

  @Test
  void theWindowOfAJobIsTwiceTheSlotsOfItsPool() {
    int tasks = 2 * WORKERS * submitter.kernel.execution().blockingThreads();

    assertThat(windowOf(true)).isEqualTo(new JobWindow(tasks, tasks, tasks));
    assertThat(windowOf(false)).isEqualTo(new JobWindow(4 * 2 * WORKERS, 16_384, 4_096));
  }

  @Test
  void blockingBatchesLeaveOneForEverySlot() {
    assertThat(submitter.tasks.jobWindows().maxBlockingBatch(Long.MAX_VALUE, 1_000_000))
        .isLessThan(3);

    submitter = new SteppedSubmitter(1);
    JobWindow.Source windows = submitter.tasks.jobWindows();
    int slots = submitter.kernel.execution().blockingThreads();
    assertThat(
            LongStream.of(8, 2L * slots - 1, 5L * slots, Long.MAX_VALUE)
                .mapToObj(capacity -> windows.maxBlockingBatch(capacity, 1_000_000)))
        .containsExactly(1, 1, 5, BatchSplitter.PARTS);
    assertThat(windows.maxBlockingBatch(Long.MAX_VALUE, JobWindow.SMALLEST.batches())).isOne();
  }

  @Test
  void twoWorkersHaveTheSmallestWindows() {
    submitter = new SteppedSubmitter(2);

    assertThat(List.of(windowOf(true), windowOf(false))).containsOnly(JobWindow.SMALLEST);
  }

  @Test
  void aJobIsResumedOnceWhenAWorkerReportsALargerPool() {
    submitter = new SteppedSubmitter(1);
    var resumed = new AtomicInteger();
    Runnable ended = () -> resumed.addAndGet(100);
    var _ = submitter.tasks.jobWindows().window(false, resumed::incrementAndGet);
    var _ = submitter.tasks.jobWindows().window(false, ended);
    submitter.tasks.jobWindows().removeWaiter(ended);
    var _ = submitter.submitAll(TASK, 3);
    sweep(1);
    assertThat(resumed).hasValue(0);

    submitter.report(1, new Reply.Pool(3_000, 0, 0));
    sweep(2);

    assertThat(resumed).hasValue(1);
    assertThat(windowOf(false).streamInputs()).isEqualTo(6_000);
  }

  @Test
  void aRoundOfLoadReportsBuildsEightViews() {
    Set<ClusterView> views = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int worker = 1; worker <= WORKERS; worker++) {
      reportProcessors(worker, 3);
      views.add(submitter.views.view());
    }

    assertThat(views).hasSize(1 + 8);
    assertThat(submitter.tasks.processors()).isEqualTo(3 * WORKERS);
  }

  @Test
  void aSweepPublishesASingleLoadReport() {
    reportProcessors(7, 3);
    sweep(1);

    assertThat(submitter.tasks.processors()).isEqualTo(2 * WORKERS + 1);
  }

  @Test
  void aHeldTaskGoesToTheOnlyWorkerThatBecomesFree() {
    assertThat(submitter.submitAll(TASK, 3 * WORKERS)).hasSize(2 * WORKERS);

    for (AttemptKey key : submitter.sent().subList(0, WORKERS)) {
      submitter.requests.clear();
      submitter.tasks.attemptEnded(
          key, new AttemptResult.Returned(), new Reply.Timing(0, 1_000 * MILLI), Payload.EMPTY);
      submitter.tasks.dispatchHeld();

      assertThat(submitter.sent())
          .extracting(AttemptKey::incarnation)
          .containsExactly(key.incarnation());
    }
  }

  @Test
  void heldTasksGoToTheWorkersWhosePoolsGrow() {
    var _ = submitter.submitAll(TASK, 3 * WORKERS);
    sweep(1);
    submitter.requests.clear();

    submitter.report(7, new Reply.Pool(3, 1, 0));
    submitter.tasks.dispatchHeld();
    reportProcessors(9, 3);
    sweep(1);

    assertThat(submitter.sent()).extracting(AttemptKey::incarnation).containsExactly(7L, 9L);
  }

  @Test
  void theTasksOfManyLostWorkersAreNotOfferedOneByOneToAFullCluster() {
    var _ = submitter.submitAll(TASK, 2 * WORKERS + 1);
    submitter.workers(LongStream.rangeClosed(1, WORKERS - 20).toArray());
    assertThat(submitter.sent()).hasSize(2 * WORKERS);
    long before = submitter.placements();

    submitter.tasks.dispatchHeld();

    assertThat(submitter.placements() - before).isOne();
  }

  @Test
  void aFailingWorkerIsAvoidedWhileAllOthersAreFull() {
    for (int i = 0; i < 5; i++) {
      submitter.failures.failed(NAME, 7, submitter.tick(), "IOException");
    }

    assertThat(submitter.fill(TASK)).hasSize(2 * WORKERS - 2).doesNotContain(7L);
  }

  @Test
  void aRetiringWorkerGetsNoTaskWhileAllOthersAreFull() {
    submitter.views.recordRetiring(7, true);
    reportProcessors(7, 2);
    sweep(1);

    assertThat(submitter.fill(TASK)).hasSize(2 * WORKERS - 2).doesNotContain(7L);
  }

  /** Submits inputs of 8 MiB until the engine makes their job wait. */
  private int submitLargeInputs() {
    EncodedTask task = SteppedSubmitter.task(NAME, 8 << 20, Target.anywhere());
    PendingTask.Terms terms = SweepFixture.termsOf(TaskGroup.Kind.MAP);
    while (submitter.tasks.hasCapacity(() -> {})) {
      submitter.tasks.submit(submitter.create(task, terms));
    }
    return submitter.tasks.tasksOut();
  }

  @Test
  void aJobThatLeavesSlotsFreeNamesItsLimitOnce() {
    int tasks = submitLargeInputs();
    sweep(99);
    assertThat(log.lines()).isEmpty();

    sweep(300);

    assertThat(log.lines())
        .singleElement()
        .asString()
        .contains("[job] uses only %s of 400 slots".formatted(tasks))
        .contains("cusinart.execution.max-in-flight-bytes");
  }

  @Test
  void aJobThatFillsItsWorkersNamesNoLimit() {
    submitter = new SteppedSubmitter(2);
    var _ = submitLargeInputs();
    sweep(400);

    assertThat(log.lines()).isEmpty();
  }

  @Test
  void theTimersOfVeryManyTasksAreVisitedLessOftenButEverySecond() {
    assertThat(SweepRound.isVisitDue(SweepRound.ALWAYS_VISITED, 0)).isTrue();
    assertThat(IntStream.of(50, 250, 300).mapToObj(n -> SweepRound.isVisitDue(64_000, n * MILLI)))
        .containsExactly(false, false, true);
    assertThat(SweepRound.isVisitDue(10_000_000, 1_000 * MILLI)).isTrue();
  }
}
