package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Outcome;
import io.cusinart.core.submission.placement.JobWindow;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how far jobs read ahead on a large cluster. */
@Timeout(60)
final class JobWindowTest extends MapPublisherFixture {

  private static final JobWindow LARGE = JobWindow.of(1, 10_000);

  private final FixedSizeBatcher batcher = new FixedSizeBatcher(1, work::submit);
  private final MapPublisher<Integer, Outcome<Integer>> job =
      new MapPublisher<>(numbers(50_000), () -> batcher, OPEN, () -> 0);

  @Test
  void aJobFillsAClusterThatGrowsBeforeAnyTaskEnds() {
    var recorder = new Recorder();
    job.subscribe(recorder);
    recorder.request(Long.MAX_VALUE);
    assertThat(work.inFlight).hasSize(1_024);

    batcher.resize(LARGE);

    assertThat(work.inFlight).hasSize(20_000);
  }

  @Test
  void theDemandOfASubscriberHoldsOnALargeCluster() {
    batcher.resize(LARGE);
    var recorder = new Recorder();
    job.subscribe(recorder);
    recorder.request(8);

    assertThat(work.inFlight).hasSize(8);
  }

  @Test
  void aStreamFillsALargeClusterButPausesForAsFewUnreadOutcomesAsOnASmallOne() {
    batcher.resize(LARGE);
    try (Stream<Outcome<Integer>> outcomes = OutcomeStream.of(job, () -> work.end(0))) {
      Iterator<Outcome<Integer>> reader = outcomes.iterator();
      assertThat(reader.next().orThrow()).isZero();
      assertThat(work.submitted).hasSize(20_000);

      List.copyOf(work.inFlight.keySet()).forEach(work::end);
      for (int read = 1; read < 20_000 - OutcomeStream.WINDOW; read++) {
        var _ = reader.next();
      }
      assertThat(work.submitted).hasSize(20_000);

      for (int read = 0; read < OutcomeStream.WINDOW; read++) {
        var _ = reader.next();
      }
      assertThat(work.inFlight).hasSizeGreaterThan(19_000);
    }
  }
}
