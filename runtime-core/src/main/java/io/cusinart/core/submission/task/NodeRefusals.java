package io.cusinart.core.submission.task;

import io.cusinart.api.Outcome;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that have refused a task since it last waited. Immutable.
 *
 * @param soonest the refusal with the shortest delay, after which one of the nodes may accept it
 */
record NodeRefusals(Set<Long> nodes, TaskOutcome.@Nullable Rejected soonest) {
  static final NodeRefusals NONE = new NodeRefusals(Set.of(), null);

  NodeRefusals with(long incarnation, AttemptResult.Refused refused) {
    var more = new HashSet<>(nodes);
    more.add(incarnation);
    return new NodeRefusals(
        Set.copyOf(more),
        soonest == null || refused.retryAfter().compareTo(soonest.retryAfter()) < 0
            ? new TaskOutcome.Rejected(refused.reason(), refused.detail(), refused.retryAfter())
            : soonest);
  }

  /** Returns whether the nodes are only full or shutting down, so that waiting may help. */
  boolean areTemporary() {
    return soonest != null
        && (soonest.reason() == Outcome.Reason.QUEUE_FULL
            || soonest.reason() == Outcome.Reason.SHUTTING_DOWN);
  }
}
