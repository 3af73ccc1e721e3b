package io.cusinart.cli.demo;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.Receipt.Attempt;
import io.cusinart.process.ProcessFailure;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the outcomes of the demo's tasks. Thread-safe. */
final class DemoTally implements Flow.Subscriber<Outcome<Long>> {

  private static final long TIMEOUT_MINUTES = 30;

  private record MovedTasks(int tasks, long lastNanos) {
    MovedTasks plus(long nanos) {
      return new MovedTasks(tasks + 1, Math.max(lastNanos, nanos));
    }
  }

  private final int tasks;
  private final int window;
  private final Consumer<String> completedOn;
  private final long startedNanos = System.nanoTime();
  private final CountDownLatch finished = new CountDownLatch(1);
  private final Map<String, Integer> byNode = new TreeMap<>();
  private final Map<String, MovedTasks> movedFrom = new HashMap<>();
  private Runnable atHalf = () -> {};
  private Flow.@Nullable Subscription subscription;
  private @Nullable Throwable failure;
  private long sum;
  private int completed;
  private long lastNanos = startedNanos;

  DemoTally(int tasks, int window, Consumer<String> completedOn) {
    this.tasks = tasks;
    this.window = window;
    this.completedOn = completedOn;
  }

  /**
   * Sets an action to run when half of the tasks have completed. {@link #await} throws the
   * exceptions of the action.
   */
  void onHalfCompleted(Runnable action) {
    atHalf = action;
  }

  @Override
  public synchronized void onSubscribe(Flow.Subscription newSubscription) {
    subscription = newSubscription;
    newSubscription.request(window);
  }

  @Override
  public synchronized void onNext(Outcome<Long> outcome) {
    if (outcome instanceof Outcome.Completed<Long>(Long primes, Receipt receipt)) {
      count(primes, receipt);
    }
    if (subscription != null) {
      subscription.request(1);
    }
  }

  private void count(long primes, Receipt receipt) {
    sum += primes;
    completed++;
    lastNanos = System.nanoTime();
    for (Attempt attempt : receipt.attempts()) {
      String node = attempt.node().value();
      switch (attempt.end()) {
        case COMPLETED -> {
          byNode.merge(node, 1, Integer::sum);
          completedOn.accept(node);
        }
        case SUSPECTED, LOST ->
            movedFrom.put(node, movedFrom.getOrDefault(node, new MovedTasks(0, 0)).plus(lastNanos));
        case OPEN, FAILED, REFUSED, CANCELLED -> {}
      }
    }
    if (completed == tasks / 2) {
      runAtHalf();
    }
  }

  /**
   * Runs the action. An exception that left this method would cancel the subscription silently, and
   * {@link #await} would time out.
   */
  private void runAtHalf() {
    try {
      atHalf.run();
    } catch (RuntimeException thrown) {
      onError(thrown);
    }
  }

  @Override
  public synchronized void onError(Throwable thrown) {
    failure = thrown;
    finished.countDown();
  }

  @Override
  public void onComplete() {
    finished.countDown();
  }

  void await() throws InterruptedException {
    if (!finished.await(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      throw new IllegalStateException(
          "only %d of %d tasks had completed after %d minutes"
              .formatted(completed(), tasks, TIMEOUT_MINUTES));
    }
    synchronized (this) {
      if (failure instanceof ProcessFailure processFailure) {
        throw processFailure;
      }
      if (failure != null) {
        throw new IllegalStateException("the tasks could not be completed: " + failure, failure);
      }
    }
  }

  synchronized long sum() {
    return sum;
  }

  synchronized int completed() {
    return completed;
  }

  synchronized int lost() {
    return tasks - completed;
  }

  synchronized Map<String, Integer> byNode() {
    return new TreeMap<>(byNode);
  }

  /**
   * Returns how many tasks were on this node when it was suspected or lost, and completed on
   * another.
   */
  synchronized int movedFrom(String node) {
    return movedFrom.getOrDefault(node, new MovedTasks(0, 0)).tasks();
  }

  /**
   * Returns the time when the last task that {@link #movedFrom} counts completed; 0 if there was
   * none.
   */
  synchronized long lastMovedFrom(String node) {
    return movedFrom.getOrDefault(node, new MovedTasks(0, 0)).lastNanos();
  }

  synchronized long elapsedNanos() {
    return lastNanos - startedNanos;
  }
}
