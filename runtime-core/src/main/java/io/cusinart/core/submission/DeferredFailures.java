package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Reply.Flaw;
import io.cusinart.core.submission.task.AttemptResult;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The transient failures of a batch's elements. Such an element stays pending, so that the next
 * attempt of the batch runs it again, without the elements that have an outcome. Not thread-safe:
 * guarded by the lock of the task.
 */
public final class DeferredFailures {

  private record Failure(int attempt, NodeId node, Flaw flaw) {

    RuntimeFailure cause() {
      return flaw.undecodedFailure(node);
    }
  }

  private final Map<Integer, Failure> byElement = new HashMap<>();

  DeferredFailures() {}

  void add(int element, int attempt, NodeId node, Flaw flaw) {
    byElement.put(element, new Failure(attempt, node, flaw));
  }

  boolean isEmpty() {
    return byElement.isEmpty();
  }

  /** Returns the latest failure of an element, if it has one. */
  Optional<RuntimeFailure> of(int element) {
    return Optional.ofNullable(byElement.get(element)).map(Failure::cause);
  }

  /**
   * Returns the result of an attempt that has left these elements pending: the failure with the
   * longest delay. Empty if the attempt has not reported one of the elements.
   */
  Optional<AttemptResult> resultOf(int attempt, int[] pending) {
    Failure longest = null;
    for (int element : pending) {
      Failure failure = byElement.get(element);
      if (failure == null || failure.attempt() < attempt) {
        return Optional.empty();
      }
      if (longest == null || failure.flaw().retryAfterNanos() > longest.flaw().retryAfterNanos()) {
        longest = failure;
      }
    }
    return Optional.ofNullable(longest)
        .map(failure ->
            new AttemptResult.Failed(
                failure.cause(),
                failure.flaw().retryAfterNanos(),
                failure.flaw().missingService()));
  }
}
