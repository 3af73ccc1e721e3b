package io.cusinart.core.internal.results;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.PipelinedBatch;
import io.cusinart.core.serialization.DelegatingComputation;
import io.cusinart.core.support.exit.ExitTrap;
import java.time.Duration;
import java.time.Instant;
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
    ResultCalls calls;
    try {
      calls =
          PipelinedBatch.of(task)
              .map(batch -> KeyBatch.open(batch, task, keyed.key()))
              .orElseGet(() -> KeyedResult.open(task, keyed.key()));
    } catch (RuntimeFailure failed) {
      return StoreFailure.of(keyed.key(), false, failed);
    }
    try {
      return findOrCompute(keyed, task, calls);
    } finally {
      calls.release();
    }
  }

  @SuppressWarnings("NullAway") // The result is null only if the body's was.
  private Object findOrCompute(KeyedInput<I> keyed, TaskContext task, ResultCalls calls)
      throws Exception {
    try {
      Optional<Object> stored = calls.findOrClaim();
      if (stored.isPresent()) {
        return stored.get();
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
      return calls.store(result);
    } catch (RuntimeFailure failed) {
      return StoreFailure.of(keyed.key(), true, failed);
    }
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
