package io.cusinart.core.engine;

import io.cusinart.api.Explanation;
import io.cusinart.api.Outcome;
import io.cusinart.api.Progress;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.TaskId;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.submission.PendingTasks;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** The caller's handle of one task. Thread-safe. */
final class ClusterTaskHandle<O> implements TaskHandle<O> {

  private final PendingTasks pendingTasks;
  private final CompletableFuture<Outcome<O>> outcome = new TaskFuture<>();
  private final CompletableFuture<O> result = new TaskFuture<>();
  private volatile @Nullable PendingTask entry;

  /**
   * True once a stage was handed out, which may have callbacks. Set under {@link #outcome}'s
   * monitor.
   */
  private volatile boolean observed;

  ClusterTaskHandle(PendingTasks pendingTasks) {
    this.pendingTasks = pendingTasks;
  }

  void attach(PendingTask newEntry) {
    entry = newEntry;
  }

  void complete(Outcome<O> ended) {
    outcome.complete(ended);
    if (ended instanceof Outcome.Completed<O>(O value, _)) {
      result.complete(value);
    } else {
      result.completeExceptionally(exceptionOf(ended));
    }
  }

  /** Tests if a completion would neither run callbacks nor wait for the task's writes to state. */
  boolean needsNoThread() {
    return !observed && pendingTasks.session().whenVisible().isDone();
  }

  /** Completes the task if that only wakes the threads in {@link #join}. Returns true if so. */
  boolean completeUnlessObserved(Outcome<O> ended) {
    synchronized (outcome) {
      if (!observed) {
        complete(ended);
      }
      return !observed;
    }
  }

  private <T> CompletionStage<T> observe(CompletableFuture<T> stage) {
    synchronized (outcome) {
      observed = true;
    }
    return stage.copy();
  }

  private static RuntimeException exceptionOf(Outcome<?> ended) {
    try {
      ended.orThrow();
    } catch (RuntimeException thrown) {
      return thrown;
    }
    throw new IllegalStateException("only a completed outcome has a value");
  }

  @Override
  public TaskId id() {
    return entry().id();
  }

  @Override
  public CompletionStage<O> result() {
    return observe(result);
  }

  @Override
  public CompletionStage<Outcome<O>> outcome() {
    return observe(outcome);
  }

  @Override
  public O join() {
    return outcome.join().orThrow();
  }

  @Override
  public boolean cancel() {
    return pendingTasks.cancel(entry(), Outcome.Cause.CALLER);
  }

  @Override
  public Flow.Publisher<Progress> progress() {
    return entry()::subscribe;
  }

  @Override
  public Explanation explain() {
    return entry().explain();
  }

  private PendingTask entry() {
    return Objects.requireNonNull(entry, "the task must be attached before the handle is returned");
  }
}
