package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Outcome;
import io.cusinart.api.internal.InputFeed;
import java.util.Iterator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Jobs whose inputs are added while they run. */
@Timeout(60)
final class InputFeedTest extends MapPublisherFixture {

  private final InputFeed<Integer> feed = new InputFeed<>();

  @Test
  void jobPublishesOutcomesWhileItsFeedIsEmptyAndEndsWithIt() {
    Recorder recorder = subscribe(feed, new Recorder());
    recorder.request(10);

    feed.add(1);
    work.end(1);
    feed.add(2);
    feed.finish();
    assertThat(recorder.values).containsExactly(1);
    assertThat(recorder.completions).isZero();

    work.end(2);
    assertThat(recorder.values).containsExactly(1, 2);
    assertThat(recorder.completions).isOne();
  }

  @Test
  void streamSendsAddedInputsWhenAllOutcomesHaveBeenRead() {
    var batcher =
        new FixedSizeBatcher(
            10,
            (input, sink) -> {
              work.submitted.add(input);
              sink.accept(outcome(input));
              return () -> {};
            });
    var job = new MapPublisher<Integer, Outcome<Integer>>(feed, () -> batcher, OPEN, () -> 0);
    feed.add(1);
    feed.add(2);

    try (var outcomes = OutcomeStream.of(job, () -> {})) {
      Iterator<Outcome<Integer>> reader = outcomes.iterator();
      feed.add(10 * reader.next().orThrow());
      feed.add(10 * reader.next().orThrow());
      assertThat(work.submitted).containsExactly(1, 2);

      assertThat(reader.next().orThrow()).isEqualTo(10);
      assertThat(work.submitted).containsExactly(1, 2, 10, 20);
      feed.finish();
      assertThat(reader.next().orThrow()).isEqualTo(20);
      assertThat(reader.hasNext()).isFalse();
    }
  }
}
