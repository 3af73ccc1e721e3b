package io.cusinart.core.execution.isolation;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import io.cusinart.core.submission.placement.FailureKind;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a worker itself runs an input that its submitter suspects of crashing the JVM. The
 * program has not asked for a child JVM, so no difference of a child may fail it. Not thread-safe.
 */
public final class SuspectPolicy {
  /** An input waits for a child for at most its remaining time divided by this number. */
  private static final int TIMEOUT_PARTS = 4;

  /** The usual time in which a child starts, or in which a busy one ends a short task. */
  private static final long SHORT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Suspected reason;
  private long waitEndNanos;
  private long changedNanos;

  /** Creates the policy of one attempt. */
  public SuspectPolicy(Suspected reason) {
    this.reason = reason;
  }

  /** Returns the memory to declare for a child whose heap is as large as that of this worker. */
  public static long memoryOfWorker() {
    return Runtime.getRuntime().maxMemory() / 3 * 2;
  }

  /** Tests if an input that has started in a child may start again. */
  public boolean isRepeatable() {
    return reason != Suspected.ONCE;
  }

  /**
   * Tests if the attempt tries a child at all. Beside a user's plugin, the worker's own classes may
   * read static fields that the plugin has set, and any task may ask for its objects.
   */
  public boolean allowsChild(boolean shipped, boolean plugins, long remainingNanos) {
    return (!plugins || (shipped && isRepeatable()))
        && remainingNanos / TIMEOUT_PARTS >= SHORT_WAIT_NANOS;
  }

  /** Starts the wait of an input for a child. */
  public void startWait(long remainingNanos, long nowNanos) {
    waitEndNanos = nowNanos + remainingNanos / TIMEOUT_PARTS;
    changedNanos = nowNanos;
  }

  /** Tests if the wait goes on. A task that was only lost does not wait long for a busy child. */
  public boolean mayWait(boolean childIsChanging, long nowNanos) {
    changedNanos = childIsChanging ? nowNanos : changedNanos;
    return nowNanos - waitEndNanos < 0
        && (reason != Suspected.LOST || nowNanos - changedNanos < SHORT_WAIT_NANOS);
  }

  /** Tests if the input may only have lacked the heap that it has on the worker. */
  public boolean needsLargerHeap(Reply reply) {
    return isRepeatable()
        && reply instanceof Reply.Threw threw
        && threw.type().equals(OutOfMemoryError.class.getName());
  }

  /** Tests if the worker runs an input after this reply. Only a result or a crash is final. */
  public boolean needsWorker(Reply reply) {
    return switch (reply) {
      case Reply.Completed _ -> false;
      case Reply.Refused _, Reply.Foreign _, Reply.Recalled _ -> true;
      case Reply.Threw threw -> isRepeatable() && !FailureKind.isEndOfChild(threw.type());
      default -> isRepeatable();
    };
  }
}
