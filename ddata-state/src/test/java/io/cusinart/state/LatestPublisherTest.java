package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.state.internal.handles.LatestPublisher;
import io.cusinart.state.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the pauses between the reads for a subscriber, in simulated time. */
final class LatestPublisherTest {

  private final TreeMap<Duration, Runnable> timers = new TreeMap<>();
  private final List<Replica.Listener> listeners = new ArrayList<>();
  private final List<Integer> published = new ArrayList<>();
  private Duration now = Duration.ZERO;
  private Duration readTime = Duration.ofMillis(100);
  private int value;

  private final class ManualScheduler implements Scheduler {

    @Override
    public long nanoTime() {
      return now.toNanos();
    }

    @Override
    public long currentTimeMillis() {
      return now.toMillis();
    }

    @Override
    public Registration after(Duration delay, Runnable action) {
      timers.put(now.plus(delay), action);
      return () -> {};
    }

    @Override
    public Optional<Duration> clockSkew(Duration limit) {
      return Optional.empty();
    }
  }

  private void addSubscriber() {
    new LatestPublisher<Integer>(
            Runnable::run,
            new ManualScheduler(),
            listener -> {
              listeners.add(listener);
              return listeners::clear;
            },
            () -> {
              now = now.plus(readTime);
              return value;
            },
            CompletableFuture.completedStage(null))
        .subscribe(new CallbackSubscriber<Integer>(published::add));
  }

  private void writeUpTo(int last) {
    while (value < last) {
      value++;
      listeners.getFirst().onChanged();
    }
  }

  @Test
  void slowReadsTakeAQuarterOfTheTimeAndEndWithTheLatestValue() {
    addSubscriber();
    writeUpTo(100);
    assertThat(timers).containsOnlyKeys(now.plusMillis(300));

    now = timers.firstKey();
    timers.pollFirstEntry().getValue().run();

    assertThat(published).containsExactly(0, 1, 100);
    assertThat(timers).isEmpty();
  }

  @Test
  void oneSlowReadSkipsNoValue() {
    addSubscriber();
    readTime = Duration.ofMillis(1);
    writeUpTo(3);

    assertThat(published).containsExactly(0, 1, 2, 3);
  }

  @Test
  void closingDuringAPausePublishesTheLatestValue() {
    addSubscriber();
    writeUpTo(5);
    listeners.getFirst().onClosed();

    assertThat(published).containsExactly(0, 1, 5);
    assertThat(listeners).isEmpty();
  }
}
