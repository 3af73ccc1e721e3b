package io.cusinart.state.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Holds calls while the node starts, each until its bucket is loaded, and rejects them when the
 * node is closed. Thread-safe.
 *
 * <p>Held calls for the same bucket are made in order of arrival, so that a program reads its own
 * writes. A call fails, and is never made, if it is held for too long or if too many are held.
 */
final class StartGate {

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final int maxHeldCalls;
  private final Duration timeout;
  private final Scheduler scheduler;
  private final ReplicaDeadlines deadlines;

  /**
   * For each bucket index, a future that completes when the last held call has been made. Guarded
   * by this gate.
   */
  private final Map<Integer, CompletableFuture<Void>> latest = new HashMap<>();

  private final Set<CompletableFuture<?>> held = ConcurrentHashMap.newKeySet();
  private boolean allKnown;

  /** Set once calls no longer need to be held. */
  private volatile boolean open;

  private volatile Optional<RuntimeFailure> closed = Optional.empty();

  /**
   * Creates a gate.
   *
   * @param timeout longest time that a call is held
   */
  StartGate(Scheduler scheduler, int maxHeldCalls, Duration timeout) {
    this.maxHeldCalls = maxHeldCalls;
    this.timeout = timeout;
    this.scheduler = scheduler;
    this.deadlines = new ReplicaDeadlines(scheduler);
  }

  /** Returns whether calls are made immediately. */
  boolean isOpen() {
    return open;
  }

  boolean isClosed() {
    return closed.isPresent();
  }

  /** Leaves a tenth of the room to reads, and to writers that cannot wait. */
  boolean isCrowded() {
    return !open && held.size() >= maxHeldCalls - maxHeldCalls / 10;
  }

  /** Records that all buckets are loaded. The gate opens once no calls are held. */
  synchronized void allKnown() {
    allKnown = true;
    openIfIdle();
  }

  private void openIfIdle() {
    open = allKnown && latest.isEmpty() && closed.isEmpty();
  }

  /** Rejects all held and future calls. */
  synchronized void close(RuntimeFailure why) {
    closed = closed.or(() -> Optional.of(why));
    open = false;
  }

  /**
   * Makes a call once its bucket is loaded and the calls held before it have been made.
   *
   * @param bucket index of the bucket
   * @param known completes when the bucket is loaded
   */
  <R> CompletionStage<R> callWhenKnown(
      int bucket, CompletableFuture<Void> known, Supplier<CompletionStage<R>> call) {
    var next = new HeldCall<>(call);
    Optional<CompletableFuture<Void>> before;
    try {
      before = queue(bucket, known, next);
    } catch (RuntimeFailure refused) {
      return CompletableFuture.failedStage(refused);
    }
    return before.isEmpty() ? call.get() : hold(bucket, before.get(), next);
  }

  /**
   * Queues a call behind the last held call of its bucket and returns the future to wait for; empty
   * if the call can be made immediately.
   */
  private synchronized Optional<CompletableFuture<Void>> queue(
      int bucket, CompletableFuture<Void> known, HeldCall<?> next) {
    closed.ifPresent(why -> {
      throw why;
    });
    CompletableFuture<Void> before = latest.getOrDefault(bucket, known);
    if (before.isDone()) {
      return Optional.empty();
    }
    if (held.size() >= maxHeldCalls) {
      throw starting(maxHeldCalls + " calls are waiting already");
    }
    latest.put(bucket, next.made);
    held.add(next.result);
    return Optional.of(before);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // a future equals itself alone
  private <R> CompletionStage<R> hold(
      int bucket, CompletableFuture<Void> before, HeldCall<R> next) {
    var _ = next.result.whenComplete((_, _) -> held.remove(next.result));
    var _ = scheduler.after(timeout, () -> next.refuse(starting("it took more than " + timeout)));
    var _ =
        before.whenCompleteAsync(
            (_, _) -> {
              closed.ifPresentOrElse(next::refuse, next::make);
              removeCall(bucket, next.made);
              next.made.complete(null);
            },
            scheduler::execute);
    return next.result;
  }

  private synchronized void removeCall(int bucket, CompletableFuture<Void> made) {
    latest.remove(bucket, made);
    openIfIdle();
  }

  /**
   * Waits until a bucket is loaded and its held calls have been made. Blocks.
   *
   * @throws RuntimeFailure.Unavailable on timeout, or if the node is closed
   */
  void await(int bucket, CompletableFuture<Void> known) {
    CompletableFuture<Void> before;
    synchronized (this) {
      before = latest.getOrDefault(bucket, known);
    }
    await(before);
  }

  /** Like {@link #await(int, CompletableFuture)}, but for all buckets. Blocks. */
  void awaitAll(CompletableFuture<Void> known) {
    await(known);
    CompletableFuture<?>[] before;
    synchronized (this) {
      before = latest.values().toArray(CompletableFuture<?>[]::new);
    }
    await(CompletableFuture.allOf(before));
  }

  private void await(CompletableFuture<Void> before) {
    if (!before.isDone()) {
      try {
        deadlines.within(timeout, before).join();
      } catch (CompletionException _) {
        throw closed.orElseGet(() -> starting("it took more than " + timeout));
      }
    }
    closed.ifPresent(why -> {
      throw why;
    });
  }

  /** Waits for all held calls, but not longer than {@code maxWait}. Blocks. */
  void awaitHeldCalls(Duration maxWait) {
    deadlines
        .whenEnded(maxWait, CompletableFuture.allOf(held.toArray(CompletableFuture<?>[]::new)))
        .join();
  }

  private static RuntimeFailure.Unavailable starting(String why) {
    return new RuntimeFailure.Unavailable(
        "this node is still starting and has not loaded all state yet (%s); nothing was changed, try again"
            .formatted(why),
        RETRY);
  }

  /** A held call, which is either made or rejected, whichever comes first. */
  private static final class HeldCall<R> {
    private final Supplier<CompletionStage<R>> call;
    private final CompletableFuture<R> result = new CompletableFuture<>();

    /** Completes when the call was made, successfully or not, or was rejected. */
    private final CompletableFuture<Void> made = new CompletableFuture<>();

    private final AtomicBoolean decided = new AtomicBoolean();

    HeldCall(Supplier<CompletionStage<R>> call) {
      this.call = call;
    }

    void refuse(RuntimeFailure why) {
      if (!decided.getAndSet(true)) {
        result.completeExceptionally(why);
      }
    }

    void make() {
      if (decided.getAndSet(true)) {
        return;
      }
      try {
        var _ =
            call.get()
                .whenComplete((value, failed) -> {
                  if (failed == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(failed);
                  }
                });
      } catch (RuntimeException | Error thrown) { // thrown by the user's function
        result.completeExceptionally(thrown);
      }
    }
  }
}
