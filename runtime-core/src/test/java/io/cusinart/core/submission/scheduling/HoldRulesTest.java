package io.cusinart.core.submission.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Target;
import io.cusinart.core.settings.NodeSettings;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits for the tasks that wait for one of two workers, which has two threads. */
final class HoldRulesTest {

  @ParameterizedTest
  @CsvSource({
    "a, 11, 0, 100, held",
    "a, 12, 0, 100, queue-bound",
    "gone, 12, 0, 100, held",
    "a, 1, 100000000, 100, backlog-bound",
    "a, 7, 300, 0, held",
    "a, 8, 0, 0, its timeout passed",
    "a, 8, 200, 100, held",
    "a, 8, 202, 100, the limit is 100 ms"
  })
  void taskIsRefusedOnlyBeyondALimit(
      String worker, int tasksAhead, double millisAhead, long millisLeft, String expected) {
    var admission =
        new HoldAdmission(
            NodeSettings.defaults().kernel().execution().withQueueBound(10), new WorkerWindows(1));

    Optional<HoldAdmission.Refusal> refusal =
        admission.check(
            Views.cluster(Views.loaded("a", 1, 2, 0, 0), Views.loaded("b", 2, 2, 0, 0)),
            Views.request(ComputationCost.UNKNOWN, Target.node(worker)),
            new WorkerWindows.Lane(false, 0, false),
            new HoldAdmission.Ahead(tasksAhead, millisAhead * Views.MILLI),
            millisLeft * Views.MILLI);

    assertThat(refusal.map(HoldAdmission.Refusal::detail).orElse("held")).contains(expected);
  }
}
