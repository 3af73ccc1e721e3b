package io.cusinart.core.execution;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.context.ContextHeaders;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs each element of a batch as a single task would run: in a context and a thread that no
 * earlier element has changed. Used by the thread of the batch.
 *
 * <p>A blocking batch was expected to take a millisecond. If it takes much longer, it returns the
 * elements that have not started, so that each gets a thread of its own.
 */
final class IndependentElements {
  private static final Executor WHEN_LATE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final AttemptBody body;
  private final Map<String, String> headers;
  private final ThreadStateSnapshot threadState = ThreadStateSnapshot.of(Thread.currentThread());
  private final DistributedComputation<?, ?> computation;

  IndependentElements(TaskAttempt attempt, DistributedComputation<?, ?> computation) {
    this.body = attempt.body();
    this.headers = ContextHeaders.ofPropagators(attempt.task().originOrNone().headers());
    this.computation = computation;
    if (attempt.task().blocking() && attempt.task().count() > 1) {
      WHEN_LATE.execute(() -> recallRest(attempt));
    }
  }

  /** Runs on the timer thread of the JVM, which must not wait for the sending of a reply. */
  private static void recallRest(TaskAttempt attempt) {
    if (attempt.thread() != null) {
      Thread.startVirtualThread(attempt::recall);
    }
  }

  @Nullable Object execute(@Nullable Object input, TaskContext element) throws Exception {
    try (var _ = body.restoreContext(headers, element)) {
      return body.execute(computation, input, element);
    } finally {
      threadState.restore();
    }
  }
}
