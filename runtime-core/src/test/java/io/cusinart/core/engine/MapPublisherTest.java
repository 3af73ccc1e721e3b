package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Outcome;
import io.cusinart.core.submission.placement.JobWindow;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Demand for the outcomes of a {@code map}: inputs are submitted as requested, and each outcome is
 * signalled once.
 */
final class MapPublisherTest extends MapPublisherFixture {

  private static final int MAX_IN_FLIGHT = JobWindow.SMALLEST.inputs();

  @Test
  void noInputIsSubmittedWithoutDemand() {
    subscribe(3);

    assertThat(work.submitted).isEmpty();
  }

  @Test
  void asManyInputsAreSubmittedAsOutcomesWereRequested() {
    Recorder recorder = subscribe(10);
    recorder.request(3);
    assertThat(work.submitted).containsExactly(0, 1, 2);

    work.end(1);
    assertThat(recorder.values).containsExactly(1);
    assertThat(work.submitted).hasSize(3);

    recorder.request(1);
    assertThat(work.submitted).hasSize(4);
  }

  @Test
  void streamWithoutInputsCompletesAtOnce() {
    assertThat(subscribe(0).completions).isEqualTo(1);
  }

  @Test
  void streamCompletesAfterItsLastOutcome() {
    Recorder recorder = subscribe(2);
    recorder.request(2);
    work.end(1);
    assertThat(recorder.completions).isZero();

    work.end(0);
    assertThat(recorder.values).containsExactly(1, 0);
    assertThat(recorder.completions).isEqualTo(1);

    recorder.request(1);
    recorder.request(-1);
    recorder.subscription().cancel();
    assertThat(recorder.completions).isEqualTo(1);
    assertThat(recorder.error).isNull();
  }

  /** Turns red when added demand overflows: it would become negative, and the stream would stop. */
  @Test
  void addedDemandDoesNotOverflow() {
    int inputs = 2 * JobWindow.SMALLEST.batches();
    Recorder recorder = subscribe(inputs);
    recorder.demanded = inputs;
    recorder.subscription().request(Long.MAX_VALUE);
    recorder.subscription().request(Long.MAX_VALUE);
    while (!work.inFlight.isEmpty()) {
      work.end(work.inFlight.keySet().iterator().next());
    }

    assertThat(recorder.completions).isEqualTo(1);
  }

  @Test
  void unboundedDemandStillLimitsTheBatchesInFlight() {
    Recorder recorder = subscribe(5_000);
    recorder.demanded = 5_000;
    recorder.subscription().request(Long.MAX_VALUE);

    assertThat(work.inFlight).hasSize(JobWindow.SMALLEST.batches());
    work.end(0);
    assertThat(work.inFlight).hasSize(JobWindow.SMALLEST.batches());
  }

  /**
   * Turns red when only batches are counted: all elements of that many full batches would be in
   * flight.
   */
  @Test
  void elementsInFlightAreLimitedHoweverLargeTheirBatches() {
    var recorder = new Recorder();
    new MapPublisher<Integer, Outcome<Integer>>(
            numbers(2 * MAX_IN_FLIGHT),
            () -> new FixedSizeBatcher(1_000, work::submit),
            OPEN,
            () -> 0)
        .subscribe(recorder);
    recorder.demanded = 2L * MAX_IN_FLIGHT;
    recorder.subscription().request(Long.MAX_VALUE);

    int whole = MAX_IN_FLIGHT / 1_000 * 1_000;
    assertThat(work.inFlight).hasSize(whole);
    IntStream.range(0, whole + 1_000 - MAX_IN_FLIGHT - 1).forEach(work::end);
    assertThat(work.inFlight).hasSize(MAX_IN_FLIGHT - 999);
    // Now there is room for a whole batch.
    work.end(whole - 1);
    assertThat(work.inFlight).hasSize(MAX_IN_FLIGHT);
  }

  /** Turns red when inputs wait until their batch is full. */
  @Test
  void partialBatchIsSentWhenDemandEnds() {
    var recorder = new Recorder();
    new MapPublisher<Integer, Outcome<Integer>>(
            numbers(9), () -> new FixedSizeBatcher(4, work::submit), OPEN, () -> 0)
        .subscribe(recorder);
    recorder.request(3);

    assertThat(work.submitted).containsExactly(0, 1, 2);
  }

  /**
   * Turns red when the subscribing thread does not take the first turn, which violates rule 1.3.
   */
  @Test
  void noSignalPrecedesTheReturnOfOnSubscribe() {
    var recorder =
        new Recorder() {
          @Override
          void subscribed() {
            request(2);
          }
        };
    publisher(
            numbers(2),
            (input, sink) -> {
              sink.accept(outcome(input));
              return () -> {};
            })
        .subscribe(recorder);

    assertThat(recorder.values).containsExactly(0, 1);
    assertThat(recorder.completions).isEqualTo(1);
  }

  @Test
  void nullSubscriberIsRejected() {
    assertThatThrownBy(() -> subscribe(numbers(1), nobody()))
        .isInstanceOf(NullPointerException.class);
  }

  @SuppressWarnings("NullAway") // Code that is not null-marked could pass null.
  private static Recorder nobody() {
    return null;
  }

  @Test
  void eachSubscriberRunsTheComputationAnew() {
    var publisher = publisher(numbers(2), work::submit);
    for (int i = 0; i < 2; i++) {
      var recorder = new Recorder();
      publisher.subscribe(recorder);
      recorder.request(2);
      numbers(2).forEach(work::end);
      assertThat(recorder.completions).isEqualTo(1);
    }

    assertThat(work.submitted).containsExactly(0, 1, 0, 1);
  }

  /**
   * Random sequences of requests, outcomes and cancellations on one thread. The recorder checks
   * every signal.
   */
  @Test
  void reactiveStreamsRulesHoldInAnyOrderOfEvents() {
    for (long seed = 0; seed < 3_000; seed++) {
      var random = new SplittableRandom(seed);
      int inputs = random.nextInt(12);
      var mine = new Work();
      var recorder = new Recorder();
      int together = 1 + random.nextInt(4);
      new MapPublisher<Integer, Outcome<Integer>>(
              numbers(inputs), () -> new FixedSizeBatcher(together, mine::submit), OPEN, () -> 0)
          .subscribe(recorder);
      boolean cancelled = false;
      for (int step = 0; step < 60; step++) {
        int dice = random.nextInt(40);
        if (dice == 0) {
          recorder.subscription().cancel();
          cancelled = true;
        } else if (dice < 12) {
          recorder.request(1 + random.nextInt(3));
        } else if (!mine.inFlight.isEmpty()) {
          mine.end(List.copyOf(mine.inFlight.keySet()).get(random.nextInt(mine.inFlight.size())));
        }
        assertThat(mine.inFlight.size())
            .as("seed %d step %d", seed, step)
            .isLessThanOrEqualTo((int) recorder.demanded - recorder.values.size());
      }
      boolean complete = recorder.values.size() == inputs;
      assertThat(recorder.error).as("seed %d", seed).isNull();
      assertThat(recorder.values).as("seed %d", seed).doesNotHaveDuplicates();
      if (cancelled) {
        assertThat(mine.inFlight).as("seed %d", seed).isEmpty();
      } else {
        assertThat(recorder.completions).as("seed %d", seed).isEqualTo(complete ? 1 : 0);
      }
    }
  }

  /** Outcomes arrive on many threads and demand from within signals. All arrive, one at a time. */
  @Test
  void concurrentOutcomesAreSignalledOneAtATime() throws InterruptedException {
    for (int round = 0; round < 30; round++) {
      var done = new CountDownLatch(1);
      var recorder =
          new Recorder() {
            @Override
            void subscribed() {
              request(3);
            }

            @Override
            void received() {
              request(1);
            }

            @Override
            public void onComplete() {
              super.onComplete();
              done.countDown();
            }
          };
      try (var threads = Executors.newFixedThreadPool(4)) {
        publisher(
                numbers(300),
                (input, sink) -> {
                  threads.execute(() -> sink.accept(outcome(input)));
                  return () -> {};
                })
            .subscribe(recorder);
        assertThat(done.await(10, TimeUnit.SECONDS)).as("completed").isTrue();
      }

      assertThat(recorder.values).containsExactlyInAnyOrderElementsOf(numbers(300));
    }
  }
}
