package io.cusinart.sharding.entity;

import io.cusinart.api.Stages;
import io.cusinart.testkit.junit.ClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Callers that each send one command after the other, and the longest time for which one had no
 * reply.
 */
final class EntityLoad implements AutoCloseable {

  private static final Duration THINK_TIME = Duration.ofMillis(20);

  /** One call, which returns whether it had a reply. */
  interface Caller {
    CompletionStage<Boolean> call(int index);
  }

  private final AtomicLongArray replies;
  private final AtomicLong longestGapNanos = new AtomicLong();
  private final List<CompletableFuture<Void>> callers;
  private volatile boolean closed;

  EntityLoad(int count, Caller caller) {
    replies = new AtomicLongArray(count);
    callers =
        IntStream.range(0, count)
            .mapToObj(index ->
                CompletableFuture.runAsync(() -> run(caller, index), Thread::startVirtualThread))
            .toList();
  }

  private void run(Caller caller, int index) {
    long lastNanos = System.nanoTime();
    while (!closed) {
      if (Stages.join(caller.call(index))) {
        longestGapNanos.accumulateAndGet(System.nanoTime() - lastNanos, Math::max);
        lastNanos = System.nanoTime();
        replies.incrementAndGet(index);
      }
      LockSupport.parkNanos(THINK_TIME.toNanos());
    }
  }

  /** Waits until every caller has had this many further replies. */
  void awaitReplies(ClusterExtension cluster, int more) {
    long[] before = IntStream.range(0, replies.length()).mapToLong(replies::get).toArray();
    cluster.await(
        "replies to all callers",
        () -> IntStream.range(0, before.length).allMatch(i -> replies.get(i) >= before[i] + more));
  }

  /** Returns the longest gap since the last call. */
  long takeLongestGapMillis() {
    return TimeUnit.NANOSECONDS.toMillis(longestGapNanos.getAndSet(0));
  }

  @Override
  public void close() {
    closed = true;
    callers.forEach(Stages::join);
  }
}
