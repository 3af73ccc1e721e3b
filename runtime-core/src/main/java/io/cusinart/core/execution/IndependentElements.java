package io.cusinart.core.execution;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.internal.context.ContextHeaders;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs each element of a batch as a single task would run: in a context and a thread that no
 * earlier element has changed. Used by the thread of the batch.
 */
final class IndependentElements {

  private final AttemptBody body;
  private final Map<String, String> headers;
  private final ThreadStateSnapshot threadState = ThreadStateSnapshot.of(Thread.currentThread());
  private final DistributedComputation<?, ?> computation;

  IndependentElements(TaskAttempt attempt, DistributedComputation<?, ?> computation) {
    this.body = attempt.body();
    this.headers = ContextHeaders.ofPropagators(attempt.task().originOrNone().headers());
    this.computation = computation;
  }

  @Nullable Object execute(@Nullable Object input, TaskContext element) throws Exception {
    try (var _ = body.restoreContext(headers, element)) {
      return body.execute(computation, input, element);
    } finally {
      threadState.restore();
    }
  }
}
