package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Outcome;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs over sources that advance a simulated clock. A task ends when the next input is read. */
@Timeout(60)
final class SlowSourceTest extends MapPublisherFixture {

  private static final long MILLI = 1_000_000;

  private long now;

  private MapPublisher<Integer, Outcome<Integer>> job(int fastInputs, long millis) {
    Iterable<Integer> source =
        () ->
            Stream.iterate(0, i -> i + 1)
                .limit(20_000)
                .peek(i -> {
                  now += i < fastInputs ? 0 : millis * MILLI;
                  List.copyOf(work.inFlight.keySet()).forEach(work::end);
                })
                .iterator();
    return new MapPublisher<>(source, () -> new FixedSizeBatcher(1, work::submit), OPEN, () -> now);
  }

  @ParameterizedTest
  @CsvSource({"0, 100", "0, 3", "700, 100", "10000, 3"})
  void streamDeliversWhileItsSourceIsRead(int fastInputs, long millis) {
    try (var outcomes = OutcomeStream.of(job(fastInputs, millis), () -> {})) {
      Iterator<Outcome<Integer>> reader = outcomes.iterator();
      for (int i = 0; i < fastInputs + 2_000; i++) {
        assertThat(reader.next().orThrow()).isEqualTo(i);
        assertThat(work.submitted.size()).isLessThanOrEqualTo(Math.max(i, fastInputs) + 6);
      }
    }
    assertThat(work.inFlight).isEmpty();
  }

  @Test
  void fastSourceFillsTheWindowOfAStream() {
    try (var outcomes = OutcomeStream.of(job(0, 0), () -> {})) {
      assertThat(outcomes.findFirst()).isPresent();
      assertThat(work.submitted).hasSize(OutcomeStream.WINDOW);
    }
  }

  @Test
  void threadThatDeliversAnOutcomeDoesNotReadAPausedSource() {
    try (var outcomes = OutcomeStream.of(job(0, 100), () -> {})) {
      assertThat(outcomes.findFirst()).isPresent();
      work.end(1);
      assertThat(work.submitted).containsExactly(0, 1);
    }
  }

  @Test
  void subscriberThatCancelsAtTheFirstOutcomeStopsTheReading() {
    var recorder =
        new Recorder() {
          @Override
          void received() {
            subscription().cancel();
          }
        };
    job(0, 100).subscribe(recorder);

    recorder.request(Integer.MAX_VALUE);

    assertThat(work.submitted).containsExactly(0, 1);
    assertThat(work.cancelled).containsExactly(1);
  }

  @Test
  void shortListIsReadBeforeItsFirstOutcomeDespitePausesOfTheJvm() {
    var todo = new ArrayList<>(numbers(10));
    var batcher =
        new FixedSizeBatcher(
            1,
            (input, sink) -> {
              sink.accept(outcome(input));
              return () -> {};
            });
    var job =
        new MapPublisher<Integer, Outcome<Integer>>(
            todo, () -> batcher, OPEN, () -> now += 100 * MILLI);

    try (var outcomes = OutcomeStream.of(job, () -> {})) {
      outcomes.forEach(each -> todo.removeIf(each.orThrow()::equals));
    }

    assertThat(todo).isEmpty();
  }
}
