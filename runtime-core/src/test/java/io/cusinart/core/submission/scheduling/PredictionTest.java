package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Percentage.withPercentage;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Target;
import io.cusinart.core.balancing.ScoredNode;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PredictionTest {

  private static final long MILLI = Views.MILLI;

  private final Prediction prediction = new Prediction(Views.SETTINGS);

  @Test
  void nodeWithoutALoadReportCountsAsIdleWithOneProcessor() {
    assertThat(Prediction.queueWait(Views.idle("a", 1), 0, 0)).isZero();
    assertThat(Prediction.queueWait(Views.idle("a", 1), 8 * MILLI, 1)).isEqualTo(8 * MILLI);
  }

  @Test
  void queueWaitIsZeroWhileAProcessorIsFree() {
    assertThat(Prediction.queueWait(Views.loaded("a", 1, 4, 3, 30_000), 0, 0)).isZero();
  }

  @Test
  void queueWaitIsAShareOfATaskWhenEachProcessorHasOne() {
    assertThat(Prediction.queueWait(Views.loaded("a", 1, 4, 4, 400), 0, 0)).isEqualTo(25 * MILLI);
  }

  @Test
  void longQueueIsDividedAmongAllProcessors() {
    assertThat(Prediction.queueWait(Views.loaded("a", 1, 4, 1_000, 100_000), 0, 0))
        .isCloseTo(25_000 * MILLI, withPercentage(1));
  }

  @Test
  void ownWorkInTheLoadReportIsCountedOnce() {
    var load = Optional.of(Views.report(1, 1, 10, 100));
    var view = new NodeView(Views.info("a", 1), load, 60 * MILLI);

    // 40 ms of other submitters, and 20 ms of this one, remain.
    assertThat(Prediction.queueWait(view, 20 * MILLI, 2)).isEqualTo(60 * MILLI);
  }

  @Test
  void backlogIsNotNegativeIfTheReportLacksOwnWork() {
    var load = Optional.of(Views.report(1, 1, 1, 10));
    var view = new NodeView(Views.info("a", 1), load, 500 * MILLI);

    assertThat(Prediction.queueWait(view, 500 * MILLI, 5)).isEqualTo(500 * MILLI);
  }

  @Test
  void blockingWorkDoesNotWaitForProcessors() {
    TaskRequest waits = Views.request(ComputationCost.LIGHT.asBlocking(), Target.anywhere());

    assertThat(score(Views.loaded("a", 1, 1, 90, 9_000), false, waits).queueWaitNanos()).isZero();
  }

  @Test
  void transferTakesLatencyPlusBytesOverBandwidthAndIsZeroLocally() {
    var request =
        new TaskRequest("c", 1, 50_000_000, ComputationCost.LIGHT, Target.anywhere(), Set.of());

    assertThat(score(Views.idle("a", 1), false, request).transferNanos())
        .isEqualTo(500_000_000 + 500_000);
    assertThat(score(Views.idle("a", 1), true, request).transferNanos()).isZero();
  }

  @Test
  void hugeBacklogsDoNotOverflow() {
    var load = Optional.of(Views.report(1, 1, 10, Long.MAX_VALUE / MILLI));
    var view = new NodeView(Views.info("a", 1), load, 0);
    Outstanding absurd = Views.out(_ -> Long.MAX_VALUE, _ -> Integer.MAX_VALUE);

    ScoredNode scored =
        prediction.score(view, false, Views.task(1), absurd, ClampedNanos.LIMIT, null);

    assertThat(scored.totalNanos()).isGreaterThanOrEqualTo(ClampedNanos.LIMIT);
  }

  private ScoredNode score(NodeView node, boolean self, TaskRequest request) {
    return prediction.score(node, self, request, Outstanding.NONE, MILLI, null);
  }

  @Test
  void blockingTasksLeaveTheirOwnNodeUnlessTheTransferTakesLonger() {
    Outstanding.Work five =
        new Outstanding.Work() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public int tasks() {
            return 500;
          }

          @Override
          public int blockingTasks() {
            return 5;
          }
        };
    long atHome =
        prediction
            .score(Views.idle("a", 1), true, blocking(0), _ -> five, MILLI, null)
            .totalNanos();

    assertThat(score(Views.idle("b", 2), false, blocking(1_000_000)).totalNanos())
        .isLessThan(atHome);
    assertThat(score(Views.idle("b", 2), false, blocking(50_000_000)).totalNanos())
        .isGreaterThan(atHome);
  }

  private static TaskRequest blocking(int bytes) {
    return new TaskRequest(
        "c", 1, bytes, ComputationCost.LIGHT.asBlocking(), Target.anywhere(), Set.of());
  }
}
