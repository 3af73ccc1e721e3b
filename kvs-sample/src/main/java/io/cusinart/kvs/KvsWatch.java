package io.cusinart.kvs;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.kvs.store.BatchCodec;
import io.cusinart.kvs.store.BatchReply;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch on a key, which the leader of its shard wakes when the key has changed. Thread-safe.
 *
 * <p>A shard remembers its latest 4,096 changes, up to 1 MiB. A watch that is further behind goes
 * on with the present value, and counts a {@linkplain #gaps gap}.
 */
public final class KvsWatch implements AutoCloseable {
  /** The revision from which a watch begins with the present value. */
  static final long START = -1;

  private static final Logger LOG = LoggerFactory.getLogger(KvsWatch.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);
  private static final long INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

  /**
   * The values that a key had after each of its changes, up to a revision of its shard.
   *
   * @param gap true if the shard no longer knows the changes, and reports the present value only
   */
  record Changes(List<Optional<KvsValue>> values, long revision, boolean gap) {}

  private final KvsClient client;
  private final Bytes key;
  private final Consumer<Optional<KvsValue>> listener;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicLong gaps = new AtomicLong();

  // Used by the thread of the watch only.
  private long revision = START;
  private long version = START;

  private KvsWatch(KvsClient client, Bytes key, Consumer<Optional<KvsValue>> listener) {
    this.client = client;
    this.key = key;
    this.listener = listener;
  }

  static KvsWatch start(KvsClient client, Bytes key, Consumer<Optional<KvsValue>> listener) {
    var watch = new KvsWatch(client, key, listener);
    Thread.ofVirtual().name("kvs-watch").start(watch::run);
    return watch;
  }

  /** Reads the changes after a revision. */
  static CompletionStage<Changes> read(KvsClient client, Bytes key, long revision) {
    return client
        .run(new Operation.Changes(key, revision))
        .thenApply(result -> {
          BatchReply changes =
              BatchCodec.decodeReply(requireNonNull(result.value(), "changes").array());
          return new Changes(
              changes.results().stream().map(KvsValue::of).toList(),
              result.number(),
              revision != START && result.version() != 0);
        });
  }

  /**
   * Completes when a key may have changed after a revision, and at the latest after 2 s. Falls back
   * to polling while the shard has no leader that can be watched.
   */
  static CompletionStage<Void> awaitChange(
      KvsClient client, Bytes key, long revision, Duration timeout) {
    return client
        .store()
        .awaitChange(key, revision, timeout.compareTo(MAX_WAIT) < 0 ? timeout : MAX_WAIT)
        .<Void>thenApply(_ -> null)
        .exceptionallyCompose(_ -> nextRound());
  }

  /** Completes when all watches of this JVM ask again, so that those of a shard share requests. */
  private static CompletionStage<Void> nextRound() {
    long delay = INTERVAL_NANOS - Math.floorMod(System.nanoTime(), INTERVAL_NANOS);
    return CompletableFuture.runAsync(
        () -> {},
        CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Thread::startVirtualThread));
  }

  private void run() {
    try {
      while (!ended.isDone()) {
        poll().forEach(this::deliver);
        (revision == START ? nextRound() : awaitChange(client, key, revision, MAX_WAIT))
            .toCompletableFuture()
            .join();
      }
    } catch (RuntimeException failure) {
      if (ended.completeExceptionally(failure)) {
        LOG.warn("the watch on [{}] has ended: {}", key, failure.toString());
      }
    }
  }

  private List<Optional<KvsValue>> poll() {
    try {
      Changes changes = BlockingKvsClient.await(read(client, key, revision));
      revision = changes.revision();
      if (changes.gap() && gaps.getAndIncrement() == 0) {
        LOG.warn("The watch on [{}] fell behind its shard and may have skipped changes", key);
      }
      return changes.values();
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate _) {
      return List.of(); // The next leader has the changes too.
    }
  }

  private void deliver(Optional<KvsValue> value) {
    long before = version;
    version = value.map(KvsValue::version).orElse(0L);
    if (version != before && !ended.isDone()) {
      listener.accept(value);
    }
  }

  /**
   * Completes when the watch is closed. Fails if the listener throws, the key is too long or the
   * client is closed.
   */
  public CompletionStage<Void> whenEnded() {
    return ended.minimalCompletionStage();
  }

  /** Returns how often the watch may have skipped changes. The first time is also logged. */
  public long gaps() {
    return gaps.get();
  }

  /** Ends the watch. A call of the listener may still be running. */
  @Override
  public void close() {
    ended.complete(null);
  }
}
