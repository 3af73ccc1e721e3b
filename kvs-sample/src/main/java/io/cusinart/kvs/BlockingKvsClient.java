package io.cusinart.kvs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.ScanCursor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The calls of a {@link KvsClient} as methods that wait and throw its failures. Thread-safe.
 *
 * <p>A cancelled task can clean up, because its next few calls work. If it goes on, or if the store
 * does not reply soon, one call throws {@link CancellationException}, but is still carried out.
 * Later calls work again, and so do the calls of other interrupted threads.
 */
public final class BlockingKvsClient {
  /** The remaining time for the reply to a call during which its task was cancelled. */
  private static final Duration INTERRUPTED_CALL_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The time for the reply to a call that a task makes after its cancellation. It is long enough
   * for the store to elect a leader.
   */
  private static final Duration CLEANUP_CALL_TIMEOUT = Duration.ofSeconds(5);

  private final KvsClient client;

  BlockingKvsClient(KvsClient client) {
    this.client = client;
  }

  /** Waits for a stage that has a deadline, and unwraps its failure. */
  static <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> reply = stage.toCompletableFuture();
    CallingBody task = BodyThreads.caller();
    boolean underWay = !Thread.currentThread().isInterrupted();
    Duration timeout = underWay ? INTERRUPTED_CALL_TIMEOUT : CLEANUP_CALL_TIMEOUT;
    if (task != null
        && isInterruptedWhileWaiting(reply)
        && task.takeCancellation(underWay, isStalled(reply, timeout))) {
      throw new CancellationException(
          "the task was cancelled while it waited for the key-value store");
    }
    try {
      return reply.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeFailure) {
        return Stages.join(reply); // Throws the failure with the caller's stack trace.
      }
      throw new CompletionException(failed.getCause());
    }
  }

  /** Waits for a reply or an interrupt, whose status is kept. */
  private static boolean isInterruptedWhileWaiting(CompletableFuture<?> reply) {
    try {
      var _ = reply.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException _) {
      // The caller gets the failure from the reply.
    }
    return Thread.currentThread().isInterrupted();
  }

  /** Waits briefly for a reply, whatever the interrupt status is. */
  private static boolean isStalled(CompletableFuture<?> reply, Duration timeout) {
    return reply
        .handle((_, _) -> false)
        .completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Reads a key. */
  public Optional<KvsValue> get(Bytes key) {
    return await(client.get(key));
  }

  /** Sets a key, which then does not expire. */
  public KvsUpdate put(Bytes key, Bytes value) {
    return await(client.put(key, value));
  }

  /** Sets a key that expires after this time. */
  public KvsUpdate put(Bytes key, Bytes value, Duration timeToLive) {
    return await(client.put(key, value, timeToLive));
  }

  /** Sets a key if the condition holds. */
  public KvsUpdate put(
      Bytes key, Bytes value, Operation.Condition condition, Operation.Lifetime lifetime) {
    return await(client.put(key, value, condition, lifetime));
  }

  /** Sets a key if it has this version; 0 if it must be absent. */
  public KvsUpdate compareAndSet(Bytes key, long version, Bytes value) {
    return await(client.compareAndSet(key, version, value));
  }

  /** Deletes a key. Returns whether it was there. */
  public boolean delete(Bytes key) {
    return await(client.delete(key));
  }

  /** Deletes a key if the condition holds. Returns whether it was deleted. */
  public boolean delete(Bytes key, Operation.Condition condition) {
    return await(client.delete(key, condition));
  }

  /** Adds to an integer in decimal digits and returns the sum. An absent key counts as 0. */
  public long increment(Bytes key, long delta) {
    return await(client.increment(key, delta));
  }

  /** Lets a key expire after this time. Returns whether it is there. */
  public boolean expire(Bytes key, Duration timeToLive) {
    return await(client.expire(key, timeToLive));
  }

  /** Returns the number of keys. */
  public long count() {
    return await(client.count());
  }

  /** Returns the keys that match a glob pattern. The stream reads them in parts. */
  public Stream<Bytes> scan(String pattern) {
    return Stream.iterate(
            Optional.of(page(pattern, ScanCursor.START)),
            Optional::isPresent,
            last ->
                last.map(KeyScan.Page::next)
                    .filter(next -> !next.isStart())
                    .map(next -> page(pattern, next)))
        .flatMap(page -> page.orElseThrow().keys().stream());
  }

  private KeyScan.Page page(String pattern, ScanCursor cursor) {
    return await(client.scan(pattern, cursor));
  }
}
