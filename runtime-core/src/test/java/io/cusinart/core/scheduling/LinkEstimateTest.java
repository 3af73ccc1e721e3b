package io.cusinart.core.scheduling;

import static io.cusinart.core.scheduling.ManualSubmitter.LANE;
import static io.cusinart.core.scheduling.ManualSubmitter.NAME;
import static io.cusinart.core.scheduling.ManualSubmitter.demand;
import static io.cusinart.core.scheduling.ManualSubmitter.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Target;
import io.cusinart.core.scheduling.LateBinding.Demand;
import io.cusinart.core.scheduling.LateBinding.Position;
import io.cusinart.core.scheduling.ManualSubmitter.Sent;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests placement with worker 1 behind a slow link. */
final class LinkEstimateTest {
  private static final int LARGE = 4_000_000;

  private final ManualSubmitter submitter = new ManualSubmitter(3);

  private void learnRun(long millis) {
    for (int i = 0; i < 30; i++) {
      submitter.costs.observe(NAME, 0, ComputationCost.UNKNOWN, 1 + i % 3, millis * Views.MILLI);
      submitter.failures.succeeded(NAME, 1 + i % 3, submitter.now);
    }
  }

  private void transfer(int bytes, long millis) {
    transfer("w1", bytes, millis);
  }

  private void transfer(String worker, int bytes, long millis) {
    Sent sent = submitter.send(demand(request(bytes, Target.node(worker)))).orElseThrow();
    sent.reservation().observeTransit(millis * Views.MILLI, bytes);
    sent.reservation().release();
  }

  @Test
  void largeInputsWaitForNearWorkersUnlessManyFollow() {
    learnRun(200);
    transfer(LARGE, 3_200);
    TaskRequest large = request(LARGE, Target.anywhere());

    assertThat(submitter.fill(demand(large))).hasSize(4).doesNotContain(1L);
    assertThat(submitter.fill(new Demand(large, LANE, new Position(true, 100, 0), false)))
        .containsExactly(1L);
    assertThat(submitter.windows.horizonNanos(1)).isEqualTo(submitter.windows.horizonNanos(2));
  }

  @Test
  void theInputsOfRunningTasksDoNotMakeNearWorkersLookSlow() {
    learnRun(200);
    transfer(LARGE, 3_200);
    transfer("w2", LARGE, 100);
    transfer("w3", LARGE, 100);
    var job = new Demand(request(LARGE, Target.anywhere()), LANE, new Position(true, 35, 0), false);

    assertThat(submitter.fill(job)).hasSize(4).doesNotContain(1L);
  }

  @Test
  void shortTasksDoNotQueueUpOnASlowLink() {
    learnRun(1);
    transfer(LARGE, 3_200);
    assertThat(submitter.fill(demand(request(200_000, Target.node("w1"))))).hasSize(7);
  }

  @Test
  void onlySeveralLongRoundTripsInARowRaiseTheLatency() {
    for (long millis : new long[] {900, 1, 60, 70, 500}) {
      transfer(0, millis);
    }
    assertThat(submitter.windows.link(1).measuredNanos(0)).isZero();
    transfer(0, 65);

    assertThat(submitter.windows.link(1).measuredNanos(0)).isEqualTo(60 * Views.MILLI);
    assertThat(submitter.fill(demand(request(0, Target.anywhere())))).endsWith(1L, 1L);
  }

  @Test
  void onePauseDoesNotRaiseTheLatencyHoweverManyTasksItDelays() {
    var pool = new WorkerWindows.Pool(4, 4, 0);
    submitter.windows.report(1, pool, pool);
    Demand task = demand(request(0, Target.node("w1")));
    Stream.generate(() -> submitter.send(task).orElseThrow())
        .limit(4)
        .toList()
        .forEach(sent -> sent.reservation().observeTransit(300 * Views.MILLI, 0));

    assertThat(submitter.windows.link(1).measuredNanos(0)).isZero();
  }

  private List<Long> placeBlockingTasks(int bytes) {
    ComputationCost cost = ComputationCost.UNKNOWN.asBlocking();
    var task = new TaskRequest(NAME, 0, bytes, cost, Target.anywhere(), Set.of());
    return Stream.generate(() -> submitter.hedge(task)).limit(100).toList();
  }

  @Test
  void smallBlockingTasksAreSpreadOverLinksThatHardlyDiffer() {
    transfer("w1", LARGE, 11);
    transfer("w2", LARGE, 10);

    assertThat(placeBlockingTasks(200)).contains(1L, 2L, 3L);
  }

  @Test
  void smallBlockingTasksAvoidALinkOnWhichTheyTakeLong() {
    transfer(LARGE, 3_200);

    assertThat(placeBlockingTasks(10_000)).containsOnly(2L, 3L);
  }

  @Test
  void aLatencyThatHasDecayedToNoiseIsForgotten() {
    for (int i = 0; i < 4; i++) {
      transfer(0, 8);
    }
    assertThat(placeBlockingTasks(0)).containsOnly(2L, 3L);

    submitter.windows.link(1).decay();
    submitter.windows.link(1).decay();

    assertThat(placeBlockingTasks(0)).contains(1L, 2L, 3L);
  }

  @Test
  void anUnusedLinkIsTriedAgain() {
    learnRun(200);
    transfer(LARGE, 3_200);
    for (int second = 0; second < 240; second++) {
      submitter.windows.ageLinks(second * 1_000L * Views.MILLI);
    }
    assertThat(submitter.fill(demand(request(LARGE, Target.anywhere())))).contains(1L);
  }
}
