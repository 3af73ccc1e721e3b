package io.cusinart.core.submission;

import static io.cusinart.core.submission.SteppedSubmitter.TASK;
import static io.cusinart.core.submission.SteppedSubmitter.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how much of a grown pool a computation uses. */
final class GrowthLimitTest {

  private final SteppedSubmitter submitter = new SteppedSubmitter(3);

  private void grow(long worker) {
    var pool = new WorkerWindows.Pool(64, 62, 0);
    submitter.windows.report(worker, pool, pool);
  }

  @Test
  void aPoolThatGrowsAloneGetsTwiceItsThreadsForEachComputationAndDepth() {
    submitter.fill(TASK);
    grow(1);
    var nested = new PendingTask.Terms(null, 1, Set.of(), null, PendingTask.Start.NORMAL);

    assertThat(submitter.fill(TASK)).containsExactly(1L, 1L);
    assertThat(submitter.fill(() -> submitter.create(TASK, nested))).contains(1L);
    assertThat(submitter.fill(task("other", 0, Target.anywhere()))).hasSize(60);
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
    assertThat(submitter.submitAll(TASK, 5)).isEmpty();

    submitter.pass(30_000);
    assertThat(submitter.submitAll(TASK, 0)).hasSize(1);
    submitter.pass(30_000);
    assertThat(submitter.submitAll(TASK, 0)).isEmpty();
    submitter.pass(30_000);
    assertThat(submitter.submitAll(TASK, 0)).hasSize(1);
  }
}
