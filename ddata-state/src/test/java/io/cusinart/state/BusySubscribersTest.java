package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.state.internal.handles.SubscriberThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that subscribers which never return stop neither replication nor other subscribers. */
@Tag("cluster")
@Tag("slow")
final class BusySubscribersTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicBoolean loopedOnCarrier = new AtomicBoolean();

  @Test
  void writesArriveWhileSubscribersLoopOrBlock() {
    try (LocalCluster cluster = Cusinart.local(2)) {
      StateManager here = ReplicatedState.start(cluster.nodes().getFirst());
      StateManager there = ReplicatedState.start(cluster.nodes().getLast());
      try {
        // As many as there are carriers of virtual threads.
        addSubscribers(here, Runtime.getRuntime().availableProcessors(), this::loopUntilReleased);
        awaitReplication(there, here, "beside loops");
        assertThat(loopedOnCarrier).as("replication has waited for more carriers").isFalse();
        addSubscribers(here, SubscriberThreads.MAX_THREADS + 10, released::join);
        awaitReplication(there, here, "beside a full pool");
      } finally {
        released.complete(null);
      }
    }
  }

  private void loopUntilReleased() {
    loopedOnCarrier.compareAndSet(false, Thread.currentThread().isVirtual());
    while (!released.isDone()) {
      Thread.onSpinWait();
    }
  }

  private static void addSubscribers(StateManager state, int count, Runnable callback) {
    var called = new AtomicInteger();
    for (int i = 0; i < count; i++) {
      state
          .orMap("map")
          .changes()
          .subscribe(
              new CallbackSubscriber<>(_ -> {
                called.incrementAndGet();
                callback.run();
              }));
    }
    await().atMost(TIMEOUT).until(() -> called.get() == count);
  }

  private static void awaitReplication(StateManager from, StateManager to, String name) {
    var arrived = new AtomicBoolean();
    to.flag(name).changes().subscribe(new CallbackSubscriber<Boolean>(arrived::set));
    var _ = from.flag(name).enable();
    await().atMost(TIMEOUT).untilTrue(arrived);
  }
}
