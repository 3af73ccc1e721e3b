package io.cusinart.kvs;

import static io.cusinart.kvs.BlockingKvsClient.await;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.Operation.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one bulk method, which are sent through the client's {@link BulkWindow} without
 * waiting for each other. None is sent after one has failed. Used by one thread; blocks.
 */
final class BulkCalls {

  /** The number of keys that are read together. Their values are in memory at the same time. */
  static final int READ_KEYS = 256;

  private final KvsClient client;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** The calls in flight, and one more while further ones may be sent. */
  private final AtomicInteger open = new AtomicInteger(1);

  /** Fails with the first call that fails. */
  private final CompletableFuture<Boolean> failure = new CompletableFuture<>();

  private volatile boolean deleted;

  private BulkCalls(KvsClient client) {
    this.client = client;
  }

  /**
   * Runs an action that sends calls, and waits for them even if it throws, unless the task is
   * cancelled. Throws the first failure. Returns whether a key was deleted.
   */
  static boolean run(KvsClient client, Consumer<BulkCalls> sender) {
    var calls = new BulkCalls(client);
    boolean cancelled = false;
    try {
      sender.accept(calls);
    } catch (CancellationException thrown) {
      cancelled = Thread.currentThread().isInterrupted();
      throw thrown;
    } finally {
      if (!cancelled) {
        calls.awaitAll();
      }
    }
    return calls.deleted;
  }

  /** Returns the values of up to {@link #READ_KEYS} keys, in their order. */
  static List<Optional<KvsValue>> read(KvsClient client, List<Bytes> keys) {
    var values = new ArrayList<CompletableFuture<Optional<KvsValue>>>();
    run(
        client,
        calls -> keys.forEach(key -> values.add(calls.send(key.length(), () -> client.get(key)))));
    return values.stream().map(CompletableFuture::join).toList();
  }

  void put(Bytes key, Bytes value) {
    var _ = send(key.length() + value.length(), () -> client.put(key, value));
  }

  /** Replaces a version of a value. {@code onConflict} runs on any thread if there is another. */
  void replace(Bytes key, long version, Bytes value, Runnable onConflict) {
    var _ =
        send(
            key.length() + value.length(),
            () ->
                client
                    .compareAndSet(key, version, value)
                    .thenAccept(update -> {
                      if (!update.done()) {
                        onConflict.run();
                      }
                    }));
  }

  void delete(Bytes key, Condition condition) {
    var _ =
        send(
            key.length() + condition.value().length(),
            () ->
                client
                    .delete(key, condition)
                    .thenAccept(done -> {
                      if (done) {
                        deleted = true;
                      }
                    }));
  }

  private <T extends @Nullable Object> CompletableFuture<T> send(
      int size, Supplier<CompletionStage<T>> call) {
    BulkWindow window = client.bulkWindow();
    for (var full = window.tryEnter(size); full.isPresent(); full = window.tryEnter(size)) {
      var _ = await(full.get());
    }
    CompletableFuture<T> reply;
    try {
      throwIfFailed();
      reply = call.get().toCompletableFuture();
    } catch (RuntimeException | Error thrown) {
      window.leave(size);
      throw thrown;
    }
    open.incrementAndGet();
    var _ =
        reply.whenComplete((_, thrown) -> {
          if (thrown != null) {
            failure.completeExceptionally(thrown);
          }
          window.leave(size);
          countDown();
        });
    return reply;
  }

  private void countDown() {
    if (open.decrementAndGet() == 0) {
      ended.complete(true);
    }
  }

  private void awaitAll() {
    countDown();
    var _ = await(ended);
    throwIfFailed();
  }

  private void throwIfFailed() {
    if (failure.isDone()) {
      var _ = await(failure);
    }
  }
}
