package io.cusinart.state.replica;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The numbers of the changes that this replica has received from one writer. Thread-safe. */
final class ReceivedChanges {
  private final Executor executor;
  private final NavigableMap<Long, CompletableFuture<Boolean>> waiting = new TreeMap<>();

  /** The number up to which nothing is missing. */
  private volatile long complete;

  private volatile long stable;

  // The latest changes that have arrived without a gap between them.
  private long latestAfter;
  private long latestUpTo;

  ReceivedChanges(Executor executor) {
    this.executor = executor;
  }

  long complete() {
    return complete;
  }

  long stable() {
    return stable;
  }

  synchronized void recordStable(long number) {
    stable = Math.max(stable, number);
  }

  synchronized boolean hasGap() {
    return latestUpTo > complete;
  }

  /** Records that the changes above {@code after} and up to {@code upTo} were merged. */
  synchronized void record(long after, long upTo) {
    if (after > latestUpTo) {
      latestAfter = after;
    }
    latestUpTo = Math.max(latestUpTo, upTo);
    long reached = after <= complete ? Math.max(complete, upTo) : complete;
    complete = latestAfter <= reached ? latestUpTo : reached;
    endWaits(waiting.headMap(complete, true), true);
  }

  /**
   * Returns a future that completes with true once nothing is missing up to a number. Calls for the
   * same number share it.
   *
   * @param first receives the future if it is new; must not block
   */
  synchronized CompletableFuture<Boolean> whenComplete(
      long number, Consumer<CompletableFuture<Boolean>> first) {
    if (number <= complete) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> result = waiting.get(number);
    if (result == null) {
      result = new CompletableFuture<>();
      waiting.put(number, result);
      first.accept(result);
    }
    return result;
  }

  /** Completes the future of a number with false. */
  synchronized void giveUp(long number) {
    endWaits(waiting.subMap(number, true, number, true), false);
  }

  private void endWaits(Map<Long, CompletableFuture<Boolean>> ended, boolean arrived) {
    ended.values().forEach(each -> executor.execute(() -> each.complete(arrived)));
    ended.clear();
  }
}
