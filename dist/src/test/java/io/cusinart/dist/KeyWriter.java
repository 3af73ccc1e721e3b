package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.kvs.KvsClient;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** A client that writes one key after another, and measures the pauses of the store. */
final class KeyWriter implements AutoCloseable {

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicLong longestPauseNanos = new AtomicLong();
  private final KvsClient store;
  private long writtenNanos = System.nanoTime();

  KeyWriter(Cusinart client) {
    store = KvsClient.connect(client.services());
    var _ = thread.scheduleWithFixedDelay(this::write, 0, 50, TimeUnit.MILLISECONDS);
  }

  /** Repeats a key until it is acknowledged, so that the pause of any one shard counts. */
  private void write() {
    try {
      store.asMap().put("key-" + acknowledged.get(), "value");
      long nowNanos = System.nanoTime();
      longestPauseNanos.accumulateAndGet(nowNanos - writtenNanos, Math::max);
      writtenNanos = nowNanos;
      acknowledged.incrementAndGet();
    } catch (RuntimeFailure failed) {
      System.out.println("a write has failed: " + failed);
    }
  }

  /** Waits for some more writes, and returns the longest pause since the last call. */
  Duration takeLongestPause() {
    int wanted = acknowledged.get() + 50;
    await().atMost(Installation.TIMEOUT).until(() -> acknowledged.get() >= wanted);
    return Duration.ofNanos(longestPauseNanos.getAndSet(0));
  }

  void assertAllKeysAreStored() {
    int count = acknowledged.get();
    assertThat(
            IntStream.range(0, count)
                .filter(each -> !"value".equals(store.asMap().get("key-" + each))))
        .isEmpty();
    System.out.println(count + " acknowledged keys are stored");
  }

  @Override
  public void close() {
    thread.shutdownNow();
    store.close();
  }
}
