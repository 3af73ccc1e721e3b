package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs replicas on the scheduler of a simulated node, which has no actor system, so that the seed
 * of the simulation decides the order of all events. Thread-safe.
 */
record SimulatedReplicaHost(Scheduler scheduler) implements ReplicaHost {

  @Override
  public Consumer<ReplicaMessage> spawn(String name, Consumer<ReplicaMessage> replica) {
    var waiting = new ConcurrentLinkedQueue<ReplicaMessage>();
    var pending = new AtomicInteger();
    return message -> {
      waiting.add(message);
      if (pending.getAndIncrement() == 0) {
        scheduler.execute(() -> deliver(waiting, pending, replica));
      }
    };
  }

  private static void deliver(
      Queue<ReplicaMessage> waiting, AtomicInteger pending, Consumer<ReplicaMessage> replica) {
    int count;
    do {
      count = pending.get();
      for (int i = 0; i < count; i++) {
        replica.accept(waiting.remove());
      }
      replica.accept(ReplicaMessage.Signal.END_OF_BATCH);
    } while (pending.addAndGet(-count) != 0);
  }

  @Override
  public void executeBlocking(Runnable action) {
    scheduler.execute(action);
  }

  @Override
  public void schedule(Duration delay, Runnable action) {
    var _ = scheduler.after(delay, action);
  }

  @Override
  public boolean sendsTicks() {
    return false;
  }
}
