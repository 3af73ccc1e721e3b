package io.cusinart.core.engine;

import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.spawned.NumberedCalls;
import java.time.Duration;
import java.util.List;

/**
 * The calls that a proxy has in flight. Immutable.
 *
 * <p>A batch is sent again until the actor's timeout. If a copy may have arrived, the proxy then
 * asks for its answer for as long again.
 *
 * @param startNanos the time at which it was first sent
 * @param mayHaveRun whether a copy may have arrived
 */
record CallBatch(
    List<QueuedCall> calls,
    ActorAddress address,
    long number,
    long startNanos,
    boolean mayHaveRun) {

  CallBatch afterUnknownOutcome() {
    return new CallBatch(calls, address, number, startNanos, true);
  }

  boolean isOverdue(long nowNanos) {
    return nowNanos - startNanos >= address.timeout().toNanos();
  }

  /** Returns the time for which the batch or the question for its answer may still be sent. */
  Duration timeLeft(long nowNanos) {
    return address.timeout().multipliedBy(mayHaveRun ? 2 : 1).minusNanos(nowNanos - startNanos);
  }

  /** Returns the timeout of the next copy. */
  Duration timeout(long nowNanos) {
    return isQuestion(nowNanos) && timeLeft(nowNanos).isPositive()
        ? timeLeft(nowNanos)
        : address.timeout();
  }

  private boolean isQuestion(long nowNanos) {
    return mayHaveRun && isOverdue(nowNanos);
  }

  private List<byte[]> encodedCalls() {
    return calls.stream().map(QueuedCall::bytes).toList();
  }

  NumberedCalls toTask(long caller, long nowNanos) {
    return new NumberedCalls(
        address.id(),
        address.type(),
        address.worker().incarnation(),
        caller,
        number,
        mayHaveRun,
        address.timeout().toMillis(),
        isQuestion(nowNanos) ? List.of() : encodedCalls());
  }

  /** Returns the context of the task, which belongs to the actor's program. */
  ActorTasks.Context context() {
    int depth = 0;
    for (QueuedCall call : calls) {
      depth = Math.max(depth, call.context().depth());
    }
    return calls.getFirst().context().inProgramOf(address, depth);
  }
}
