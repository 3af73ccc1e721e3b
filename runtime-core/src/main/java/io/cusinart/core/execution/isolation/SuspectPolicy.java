package io.cusinart.core.execution.isolation;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import java.util.concurrent.TimeUnit;

/**
 * Decides where a worker runs an input whose computation crashes JVMs. The program has not asked
 * for a child JVM, so the worker runs an input that no child has taken, unless two workers have
 * died with it. An input starts at most once in an attempt. Not thread-safe.
 */
public final class SuspectPolicy {
  /** An input waits for a child for at most its remaining time divided by this number. */
  private static final int TIMEOUT_PARTS = 4;

  /** The usual time in which a child starts. */
  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Suspected reason;
  private long waitEndNanos;

  /** Creates the policy of one attempt. */
  public SuspectPolicy(Suspected reason) {
    this.reason = reason;
  }

  /** Tests if an input that has started in a child may get another attempt. */
  public boolean isRepeatable() {
    return reason != Suspected.ONCE;
  }

  /** Tests if the worker may run an input in its own JVM. */
  public boolean allowsWorker() {
    return reason != Suspected.REQUIRED;
  }

  /**
   * Tests if the attempt tries a child at all. Beside a user's plugin, the worker's own classes may
   * read static fields that the plugin has set, and any task may ask for its objects.
   */
  public boolean allowsChild(boolean shipped, boolean plugins, long remainingNanos) {
    return (!plugins || (shipped && isRepeatable()))
        && (!allowsWorker() || remainingNanos / TIMEOUT_PARTS >= START_NANOS);
  }

  /** Starts the wait of an input for a child. */
  public void startWait(long remainingNanos, long nowNanos) {
    waitEndNanos = nowNanos + remainingNanos / TIMEOUT_PARTS;
  }

  /** Tests if the wait goes on. */
  public boolean mayWait(long nowNanos) {
    return !allowsWorker() || nowNanos - waitEndNanos < 0;
  }

  /** Tests if the worker runs an input itself, because this reply says that no child has. */
  public boolean runsInWorkerAfter(Reply reply) {
    return allowsWorker()
        && (reply instanceof Reply.Refused
            || reply instanceof Reply.Foreign
            || reply instanceof Reply.Recalled);
  }

  /**
   * Tests if the next attempt belongs in a worker, because the input has asked its child for an
   * object of the worker, or has filled a heap that is smaller than the worker's.
   */
  public boolean needsAttemptInWorker(Reply reply, boolean smallerHeap) {
    return reason == Suspected.ALL
        && (reply instanceof Reply.GivenUp
            || (smallerHeap
                && reply instanceof Reply.Threw threw
                && threw.type().equals(OutOfMemoryError.class.getName())));
  }
}
