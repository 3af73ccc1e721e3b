package io.cusinart.core.internal.results;

import com.typesafe.config.Config;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.ReusedResult;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of one attempt to the result store for one key. Used by one thread at a time. */
final class KeyedResult implements ResultCalls {

  private static final String TIME_TO_LIVE = "cusinart.results.time-to-live";
  private static final Duration DEFAULT_TIME_TO_LIVE = Duration.ofDays(1);

  /**
   * The result store of a task's worker. Thread-safe.
   *
   * @param job the name of the task's job, if its program has given it one
   */
  record Store(
      ResultStore results, KernelServices node, Duration timeToLive, Optional<String> job) {

    /** Returns the store, which may have to be opened first. Blocks. */
    static Store of(TaskContext task) {
      ResultStore results = task.service(ResultStore.class);
      KernelServices node = task.service(KernelServices.class);
      Config config = node.config();
      return new Store(
          results,
          node,
          config.hasPath(TIME_TO_LIVE) ? config.getDuration(TIME_TO_LIVE) : DEFAULT_TIME_TO_LIVE,
          BodyThreads.keyedJobOfCaller());
    }
  }

  private final Store store;
  private final TaskContext task;
  private final String key;
  private final @Nullable KeyClaim claim;
  private CompletableFuture<?> put = CompletableFuture.completedFuture(null);

  KeyedResult(Store store, TaskContext task, String key, @Nullable KeyClaim claim) {
    this.store = store;
    this.task = task;
    this.key = key;
    this.claim = claim;
  }

  /** Returns the calls of a task that runs alone. Blocks while the store is opened. */
  static ResultCalls open(TaskContext task, String key) {
    Store store = Store.of(task);
    Membership members = store.node().membership();
    KeyClaim claim =
        store.results() instanceof ResultClaims claims
            ? new KeyClaim(claims, members, task, key, KeyClaim.claimantOf(members, task))
            : null;
    return new KeyedResult(store, task, key, claim);
  }

  @Override
  public Optional<Object> findOrClaim() {
    return acquire().map(this::decode);
  }

  @Override
  public @Nullable Object store(@Nullable Object result) {
    byte[] own = encode(result);
    // Other tasks claim their keys meanwhile, so that they do not wait for two writes of each task.
    byte[] winner = KeyedComputation.withoutSlot(() -> putIfAbsent(own));
    return Arrays.equals(own, winner) ? result : decode(winner);
  }

  /** Acts like {@link #findOrClaim}, but does not decode the result. */
  Optional<byte[]> acquire() {
    return claim != null
        ? claim.acquire()
        : KeyedComputation.withRetries(task, () -> false, () -> store.results().find(key));
  }

  /** Stores a result unless the key has one, and returns the stored one. Blocks. */
  private byte[] putIfAbsent(byte[] own) {
    byte[] winner =
        KeyedComputation.withRetries(
            task, () -> false, () -> store.results().putIfAbsent(key, own, store.timeToLive()));
    onStored();
    return winner;
  }

  /** Acts like {@link #putIfAbsent}, but does not block. */
  CompletableFuture<byte[]> startPut(byte[] own) {
    CompletableFuture<byte[]> winner =
        store
            .results()
            .putIfAbsent(key, own, store.timeToLive())
            .toCompletableFuture()
            .thenApply(stored -> {
              onStored();
              return stored;
            })
            .exceptionallyAsync(_ -> putIfAbsent(own), store.node().scheduler()::execute);
    put = winner;
    return winner;
  }

  private void onStored() {
    if (claim != null) {
      claim.onStored();
    }
  }

  /**
   * Returns a function for what the task must return in place of its own result, or empty if that
   * was stored.
   *
   * @param winner a completed stage of {@link #startPut}
   */
  Optional<Supplier<Object>> findReplacement(byte[] own, CompletableFuture<byte[]> winner) {
    if (!winner.isCompletedExceptionally() && Arrays.equals(own, winner.resultNow())) {
      return Optional.empty();
    }
    return Optional.of(() -> {
      try {
        return decode(Stages.join(winner));
      } catch (RuntimeFailure failed) {
        return StoreFailure.of(key, true, failed);
      }
    });
  }

  /** Returns the bytes to store. Blocks if the store has only just started. */
  byte[] encode(@Nullable Object result) {
    byte[] value = store.node().objects().encode(result);
    return store
        .job()
        .filter(_ -> acceptsNames())
        .map(job -> NamedResults.join(job, value))
        .orElse(value);
  }

  private boolean acceptsNames() {
    return store.results() instanceof ResultClaims claims
        && KeyedComputation.withRetries(task, () -> false, claims::acceptsNames);
  }

  /** Returns a {@link ReusedResult}, or a {@link StoreFailure} if another job has stored it. */
  Object decode(byte[] stored) {
    Optional<String> owner = NamedResults.jobOf(stored);
    if (owner.isPresent() && store.job().isPresent() && !owner.equals(store.job())) {
      return StoreFailure.ofOtherJob(key, owner.get(), store.job().get());
    }
    try {
      return new ReusedResult(store.node().objects().decode(NamedResults.valueOf(stored)));
    } catch (RuntimeFailure.Invalid unreadable) {
      throw new RuntimeFailure.Invalid(
          "its stored result cannot be read (%s); if the result's class has changed, use another key than [%s], or run `cusinart results delete`"
              .formatted(unreadable.getMessage(), key));
    }
  }

  @Override
  public void release() {
    if (claim != null) {
      // A put that is under way must end first, or another task would compute the result again.
      var _ = put.whenComplete((_, _) -> claim.release());
    }
  }
}
