package io.cusinart.core.engine;

import io.cusinart.api.Outcome;
import io.cusinart.core.PublisherTck;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The rules of Reactive Streams for the outcomes of a job, which arrive on many threads. */
final class MapPublisherTckTest extends MapPublisherFixture {

  @TestFactory
  Stream<DynamicTest> outcomesFollowTheRules() {
    Iterable<Integer> unreadable =
        () -> {
          throw new IllegalStateException("no inputs");
        };
    return new PublisherTck<>(
            count -> map(() -> IntStream.range(0, Math.toIntExact(count)).iterator()),
            map(unreadable))
        .cases();
  }

  private static Flow.Publisher<Outcome<Integer>> map(Iterable<Integer> inputs) {
    return new MapPublisher<Integer, Outcome<Integer>>(
        inputs, () -> new FixedSizeBatcher(2, MapPublisherTckTest::submit), OPEN, () -> 0);
  }

  private static Runnable submit(Integer input, Consumer<Outcome<Integer>> sink) {
    Thread.startVirtualThread(() -> sink.accept(outcome(input)));
    return () -> {};
  }
}
