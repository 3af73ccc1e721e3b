package io.cusinart.core.submission.placement;

/**
 * The reason why an attempt has no result. Replies have no field for it: workers encode it in the
 * delay of a failure, or in the text of a refusal. Only this type decodes them.
 */
public enum FailureKind {
  /** The task has failed, and nothing suggests that another attempt would succeed. */
  PERMANENT,
  /** The task needs something that is unavailable, and may succeed after the reply's delay. */
  TRANSIENT,
  /** The node may have caused the failure, so that another one should try. */
  NODE_FAULT,
  /** The node has refused the attempt, because too many tasks ignore their cancellation there. */
  STUCK,
  /** The node has refused the attempt for another reason. */
  REFUSED;

  /** The note of the progress report by which a node says that code has called for its exit. */
  public static final String EXIT_NOTE = "System.exit was called on its node";

  /** The note by which a worker reports that a child JVM starts a repeated attempt. */
  public static final String CHILD_NOTE = "started in a child JVM";

  /** The note by which a worker reports that the thread of the attempt is crashing its JVM. */
  public static final String CRASH_NOTE = "crashing the JVM of its node";

  /** The note by which a worker reports that a child JVM lacks what the worker itself has. */
  public static final String WORKER_NOTE = "needs the JVM of a worker";

  /** The delay that marks a fault of the node. */
  private static final long NODE_FAULT_NANOS = 2;

  private static final String STUCK_TEXT = "execution.max-stuck";

  /** Decodes the delay in the reply of an attempt or element that has failed. */
  public static FailureKind ofDelay(long retryAfterNanos) {
    if (retryAfterNanos <= 0) {
      return PERMANENT;
    }
    return retryAfterNanos == NODE_FAULT_NANOS ? NODE_FAULT : TRANSIENT;
  }

  /** Decodes the text of a refusal. */
  public static FailureKind ofRefusal(String detail) {
    return detail.contains(STUCK_TEXT) ? STUCK : REFUSED;
  }

  /** Tests if a reply with this class of exception stands for the end of a child JVM. */
  public static boolean isEndOfChild(String exception) {
    return exception.equals(VirtualMachineError.class.getName())
        || exception.equals(OutOfMemoryError.class.getName());
  }

  /** Returns the delay that a reply states for a {@link #NODE_FAULT}. */
  public static long encodeNodeFault() {
    return NODE_FAULT_NANOS;
  }

  /** Returns the delay that a reply states for a {@link #TRANSIENT} failure with this delay. */
  public static long encodeTransient(long delayNanos) {
    return delayNanos <= NODE_FAULT_NANOS ? 1 : delayNanos;
  }

  /** Returns whether another attempt follows even if the options do not ask for retries. */
  public boolean isRetriedByDefault() {
    return this != PERMANENT;
  }
}
