package io.cusinart.core.internal.results;

import com.typesafe.config.Config;
import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.ReusedResult;
import io.cusinart.core.internal.exit.ExitTrap;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.services.KernelServices;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a computation unless its key has a stored result, and returns the one result that the store
 * has accepted. Since the worker stores the result, the submitter needs no access to the store, and
 * a result survives a submitter that dies before the reply arrives. If the store has {@link
 * ResultClaims}, concurrent tasks with one key wait for the first.
 *
 * @param <I> the input of the user's computation
 */
public record KeyedComputation<I>(DistributedComputation<I, ?> body)
    implements DistributedComputation<KeyedInput<I>, Object>, DelegatingComputation {

  private static final String TIME_TO_LIVE = "cusinart.results.time-to-live";
  private static final Duration DEFAULT_TIME_TO_LIVE = Duration.ofDays(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Time before the task's deadline at which it reports that the store is unavailable. */
  private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(5);

  /** Returns this computation with the result type of its body, see {@link StoreFailure}. */
  @SuppressWarnings("unchecked") // The engine turns every other result into an outcome.
  public <O> DistributedComputation<KeyedInput<I>, O> typed() {
    return (DistributedComputation<KeyedInput<I>, O>)
        (DistributedComputation<KeyedInput<I>, ?>) this;
  }

  @Override
  public ComputationCost estimateCost(KeyedInput<I> keyed) {
    return body.estimateCost(keyed.input());
  }

  @Override
  public Object execute(KeyedInput<I> keyed, TaskContext task) throws Exception {
    ResultStore store;
    KernelServices node;
    try {
      store = task.service(ResultStore.class);
      node = task.service(KernelServices.class);
    } catch (RuntimeFailure failed) {
      return StoreFailure.of(keyed.key(), false, failed);
    }
    Optional<KeyClaim> claim =
        store instanceof ResultClaims claims
            ? Optional.of(new KeyClaim(claims, node.membership(), task, keyed.key()))
            : Optional.empty();
    try {
      return findOrCompute(keyed, task, store, node, claim);
    } finally {
      claim.ifPresent(KeyClaim::release);
    }
  }

  @SuppressWarnings("NullAway") // The result is null only if the body's was.
  private Object findOrCompute(
      KeyedInput<I> keyed,
      TaskContext task,
      ResultStore store,
      KernelServices node,
      Optional<KeyClaim> claim)
      throws Exception {
    try {
      Optional<byte[]> stored =
          claim.isPresent()
              ? claim.get().acquire()
              : withRetries(task, () -> false, () -> store.find(keyed.key()));
      if (stored.isPresent()) {
        return decode(node, keyed.key(), stored.get());
      }
    } catch (RuntimeFailure failed) {
      return StoreFailure.of(keyed.key(), false, failed);
    }
    Object result = compute(keyed, task);
    ExitTrap.requireNoCall();
    // A stored result keeps the task from running again, so its writes must be safe first.
    BodyThreads.awaitStateReplication();
    boolean _ = Thread.interrupted();
    if (task.cancelled()) {
      // The body may have returned early, with a result that must not become permanent.
      throw new CancellationException("the task was cancelled");
    }
    BodyThreads.requireFinished();
    try {
      byte[] own = node.objects().encode(result);
      byte[] winner = putIfAbsent(keyed.key(), own, task, store, node);
      claim.ifPresent(KeyClaim::onStored);
      return Arrays.equals(own, winner) ? result : decode(node, keyed.key(), winner);
    } catch (RuntimeFailure failed) {
      return StoreFailure.of(keyed.key(), true, failed);
    }
  }

  private static byte[] putIfAbsent(
      String key, byte[] result, TaskContext task, ResultStore store, KernelServices node) {
    Duration timeToLive = timeToLive(node.config());
    // Other tasks claim their keys meanwhile, so that a job does not wait for two writes per input.
    return withoutSlot(
        () -> withRetries(task, () -> false, () -> store.putIfAbsent(key, result, timeToLive)));
  }

  /** Runs the body, whose nested tasks inherit its key. */
  private @Nullable Object compute(KeyedInput<I> keyed, TaskContext task) throws Exception {
    Optional<CallingBody> caller = Optional.ofNullable(BodyThreads.caller());
    caller.ifPresent(each -> each.setResultKey(keyed.key()));
    try {
      return body.execute(keyed.input(), task);
    } finally {
      caller.ifPresent(each -> each.setResultKey(null));
    }
  }

  private static Duration timeToLive(Config config) {
    return config.hasPath(TIME_TO_LIVE) ? config.getDuration(TIME_TO_LIVE) : DEFAULT_TIME_TO_LIVE;
  }

  private static ReusedResult decode(KernelServices node, String key, byte[] stored) {
    try {
      return new ReusedResult(node.objects().decode(stored));
    } catch (RuntimeFailure.Invalid unreadable) {
      throw new RuntimeFailure.Invalid(
          "its stored result cannot be read (%s); if the result's class has changed, use another key than [%s], or run `cusinart results delete`"
              .formatted(unreadable.getMessage(), key));
    }
  }

  /** Lets the worker run other tasks during a wait of the calling task. */
  static <T> T withoutSlot(Supplier<T> wait) {
    CallingBody caller = BodyThreads.caller();
    if (caller == null) {
      return wait.get();
    }
    caller.releaseSlot();
    try {
      return wait.get();
    } finally {
      caller.reclaimSlot();
    }
  }

  /**
   * Calls the store until it answers. The call must be idempotent.
   *
   * @param starting tests if the store is starting, which extends the wait
   */
  static <T> T withRetries(
      TaskContext task, BooleanSupplier starting, Supplier<CompletionStage<T>> call) {
    var deadline = new StoreDeadline(System.nanoTime());
    while (true) {
      try {
        return Stages.join(call.get());
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failed) {
        if (task.cancelled()
            || !deadline.allowsRetry(System.nanoTime(), starting.getAsBoolean())
            || Instant.now().plus(DEADLINE_MARGIN).isAfter(task.deadline())) {
          throw failed;
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }
}
