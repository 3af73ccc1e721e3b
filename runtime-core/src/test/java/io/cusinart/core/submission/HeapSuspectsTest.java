package io.cusinart.core.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Options;
import io.cusinart.core.protocol.Reply;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The fate of tasks whose worker dies after it has reported a full heap. */
final class HeapSuspectsTest extends SubmitterFixture {

  private void fillHeapOfAUnderThreeTasks(int suspects, boolean proven) {
    workers(A);
    IntStream.range(0, 3)
        .forEach(_ -> submit(ComputationCost.UNKNOWN.asBlocking(), Options.DEFAULT));
    for (int i = 0; i < 3; i++) {
      tasks.heapWarning(new Reply.HeapWarning(sent().get(i), i < suspects, i < suspects && proven));
    }
    requests.clear();
  }

  @Test
  void theTaskThatFilledAHeapFailsAlone() {
    fillHeapOfAUnderThreeTasks(1, true);
    workers(B);

    assertThat(outcomes).singleElement().asString().contains("w1 ran out of memory");
    assertThat(sent()).extracting(key -> key.task().sequence()).containsExactlyInAnyOrder(2L, 3L);
  }

  @Test
  void aLargeTaskIsRetriedIfItsWorkerDiesLongAfterTheWarning() {
    fillHeapOfAUnderThreeTasks(1, true);
    sweepAfter(Duration.ofMinutes(1));
    workers(B);

    assertThat(sent()).hasSize(3);
  }

  @Test
  void tasksThatMayHaveFilledAHeapAreRetriedApart() {
    fillHeapOfAUnderThreeTasks(3, false);
    workers(B);
    assertThat(sent()).hasSize(1);

    completeLast();
    assertThat(sent()).hasSize(2);
  }
}
