package io.cusinart.core.engine;

/**
 * The heap that the unanswered calls of a node take. Beyond a limit, only the actors with more than
 * an equal share get no further calls, so that a flood to one slows no other. Thread-safe.
 */
final class CallBudget {

  /** The size of a node's unanswered calls, unless a sixteenth of the heap is less. */
  private static final long MAX_BYTES = 16 << 20;

  private final long maxBytes;
  private final long maxBytesOfActors;

  // Written under the lock of this object.
  private volatile long total;
  private volatile int busyAccounts;

  CallBudget(long heapBytes) {
    this.maxBytes = Math.min(MAX_BYTES, heapBytes / 16);
    this.maxBytesOfActors = heapBytes / 4;
  }

  /** Returns the limit for callers that an actor may be waiting for. */
  long maxBytesOfActors() {
    return maxBytesOfActors;
  }

  long totalBytes() {
    return total;
  }

  /** The unanswered calls of one actor. */
  final class Account {
    private volatile long bytes;

    /**
     * Tests if a further call may be queued.
     *
     * @param holdsActor whether an actor may be waiting for the caller, which should then not wait
     */
    boolean hasRoom(boolean holdsActor) {
      return total < (holdsActor ? maxBytesOfActors : maxBytes)
          || bytes <= maxBytes / Math.max(1, busyAccounts) / 2;
    }

    /** Adds the size of calls, or subtracts it when they are answered. */
    void add(long change) {
      synchronized (CallBudget.this) {
        long before = bytes;
        bytes = before + change;
        total = total + change;
        busyAccounts = busyAccounts + Long.signum(before + change) - Long.signum(before);
      }
    }
  }
}
