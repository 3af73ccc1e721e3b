package io.cusinart.state.internal.handles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.PublisherTck;
import io.cusinart.state.internal.SystemScheduler;
import io.cusinart.state.replica.Replica;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.tck.TestEnvironment;

/** The rules of Reactive Streams for the changes of a replicated value. */
final class ChangesTckTest {

  private final SystemScheduler scheduler = new SystemScheduler(InstantSource.system());

  /** A value that changes after each read, and whose replica closes after the last one. */
  private final class ChangingValue {
    private final List<Replica.Listener> listeners = new CopyOnWriteArrayList<>();
    private long remaining;

    ChangingValue(long values) {
      remaining = values;
    }

    Flow.Publisher<Long> changes(CompletionStage<Void> ready) {
      return new CopyingPublisher<>(
          new LatestPublisher<>(
              Thread::startVirtualThread, scheduler, this::listen, this::read, ready));
    }

    private Runnable listen(Replica.Listener listener) {
      listeners.add(listener);
      notifyListeners();
      return () -> listeners.remove(listener);
    }

    private CopyingPublisher.Snapshot<Long> read() {
      long value = remaining--;
      notifyListeners();
      return new CopyingPublisher.Snapshot<>(() -> value);
    }

    private void notifyListeners() {
      listeners.forEach(remaining > 0 ? Replica.Listener::onChanged : Replica.Listener::onClosed);
    }
  }

  private PublisherTck<Long> tck(CompletionStage<Void> ready) {
    return new PublisherTck<>(count -> new ChangingValue(count).changes(ready), null);
  }

  @TestFactory
  Stream<DynamicTest> changesFollowTheRules() {
    return tck(CompletableFuture.completedStage(null)).cases();
  }

  @TestFactory
  Stream<DynamicTest> invalidDemandFailsBeforeTheFirstValueHasArrived() {
    return tck(new CompletableFuture<>()).casesMatching("required_spec309_.*");
  }

  @Test
  void cancellationRemovesTheListenerBeforeTheFirstValueHasArrived() throws InterruptedException {
    var value = new ChangingValue(1);
    var subscriber =
        new TestEnvironment()
            .newManualSubscriber(
                FlowAdapters.toPublisher(value.changes(new CompletableFuture<>())));
    assertThat(value.listeners).hasSize(1);

    subscriber.request(1);
    subscriber.cancel();

    await().atMost(Duration.ofSeconds(30)).until(value.listeners::isEmpty);
    assertThat(value.remaining).as("unread values").isOne();
  }
}
