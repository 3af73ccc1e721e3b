package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.LocalClusterExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads of spawned actors, and the context of a running call. */
@Tag("cluster")
@Timeout(120)
final class ActorReadsTest {

  @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(2);

  private static final Map<String, CompletableFuture<Boolean>> EVENTS = new ConcurrentHashMap<>();

  private final ExecutionEngine engine = CLUSTER.engine();

  private static CompletableFuture<Boolean> event(String name) {
    return EVENTS.computeIfAbsent(name, _ -> new CompletableFuture<>());
  }

  /** Returns a call that only an interrupt ends. */
  private static ActorHandle.Call<Object, Boolean> endless(String name) {
    return _ -> {
      event(name + " started").complete(true);
      try {
        new CountDownLatch(1).await();
        return true;
      } finally {
        event(name + " ended").complete(true);
      }
    };
  }

  @Test
  void readsRunTogether() {
    try (var actor = engine.spawn(_ -> new CyclicBarrier(12))) {
      List<CompletableFuture<Integer>> arrivals =
          IntStream.range(0, 12).mapToObj(_ -> actor.<Integer>read(all -> all.await())).toList();

      assertThat(arrivals.stream().map(Stages::join)).doesNotHaveDuplicates().hasSize(12);
    }
  }

  @Test
  void readSeesEarlierCallsAndNeverHalfOfOne() {
    try (var actor = engine.spawn(_ -> new AtomicInteger())) {
      var reads = new ArrayList<CompletableFuture<Integer>>();
      for (int i = 0; i < 1_000; i++) {
        actor.tell(count -> {
          count.incrementAndGet();
          Thread.onSpinWait();
          count.incrementAndGet();
        });
        reads.add(actor.read(AtomicInteger::get));
      }

      for (int i = 0; i < reads.size(); i++) {
        assertThat(Stages.join(reads.get(i))).isEven().isGreaterThanOrEqualTo(2 * (i + 1));
      }
    }
  }

  @Test
  void cancellationAndTimeoutEndOnlyTheirRead() {
    try (var actor = engine.spawn(_ -> new AtomicInteger(7))) {
      CompletableFuture<Integer> patient =
          actor.read(count -> event("patient may go").get() ? count.get() : 0);
      CompletableFuture<Boolean> cancelled = actor.read(endless("cancelled"));
      CompletableFuture<Boolean> late = actor.read(endless("late"), Duration.ofMillis(300));
      event("cancelled started").join();

      cancelled.cancel(true);

      event("cancelled ended").join();
      assertThatThrownBy(() -> Stages.join(late))
          .isInstanceOf(CancellationException.class)
          .hasMessageContaining("a read of the actor AtomicInteger")
          .hasMessageContaining("has not ended within 300 ms");
      event("patient may go").complete(true);
      assertThat(Stages.join(patient)).isEqualTo(7);
      assertThat(actor.<Integer>call(AtomicInteger::incrementAndGet)).isEqualTo(8);
    }
  }

  @Test
  void readThatIsCancelledWhileItWaitsNeverRuns() {
    try (var actor = engine.spawn(_ -> new AtomicInteger())) {
      actor.tell(_ -> event("write may go").get());
      actor.read(AtomicInteger::incrementAndGet).cancel(true);
      event("write may go").complete(true);

      assertThat(actor.read(AtomicInteger::get).join()).isZero();
    }
  }

  @Test
  void mistakesFailOnlyTheirRead() {
    ActorHandle<List<Integer>> actor = engine.spawn(_ -> new ArrayList<>());

    assertThatThrownBy(() -> Stages.join(actor.read(List::getFirst)))
        .isInstanceOf(RuntimeFailure.ComputationFailed.class);
    assertThatThrownBy(() -> Stages.join(actor.read(_ -> actor.read(List::size).join())))
        .hasMessageContaining("would wait for itself");
    assertThatThrownBy(() -> actor.read(List::size, Duration.ZERO).join())
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(actor.read(List::size).join()).isZero();
    actor.close();
    assertThatThrownBy(() -> Stages.join(actor.read(List::size)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("has ended");
  }

  @Test
  void contextOfTheFactoryAnswersForTheRunningCall() {
    ActorOptions options = ActorOptions.DEFAULT.withTimeout(Duration.ofDays(1));
    try (ActorHandle<TaskContext> actor = engine.spawn(task -> task, options)) {
      Instant ofRead = actor.read(TaskContext::deadline, Duration.ofDays(3)).join();
      CompletableFuture<Boolean> polling =
          actor.read(task -> {
            event("polling").complete(true);
            while (!task.cancelled()) {
              Thread.onSpinWait();
            }
            return true;
          });
      event("polling").join();
      assertThat(actor.read(TaskContext::cancelled).join()).isFalse();

      polling.cancel(true);

      assertThat(actor.<Boolean>call(TaskContext::cancelled)).isFalse();
      assertThat(ofRead).isAfter(actor.<Instant>call(TaskContext::deadline).plusSeconds(86_400));
    }
  }
}
