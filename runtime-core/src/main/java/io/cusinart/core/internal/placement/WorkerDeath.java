package io.cusinart.core.internal.placement;

import io.cusinart.api.NodeId;

/**
 * The end of a worker's process that a supervisor will start again. Its cause may become known
 * later. Thread-safe, and compared by identity.
 */
public final class WorkerDeath {

  /** The reason why the process has ended, as far as the submitter knows it. */
  public enum Cause {
    /** There is no evidence. */
    UNKNOWN,
    /** The process has ended itself, or a task that it ran had already lost another worker. */
    CRASHED,
    /** The process was ended from outside. */
    KILLED,
    /** The process has answered again, so it had not ended. */
    REFUTED
  }

  private final NodeId node;
  private final long incarnation;
  private final boolean statusRecorded;
  private volatile Cause cause = Cause.UNKNOWN;
  private volatile boolean awaited = true;
  private volatile boolean dueToMachine;

  /**
   * Creates a death of unknown cause.
   *
   * @param statusRecorded whether the supervisor records the exit status for submitters
   */
  public WorkerDeath(NodeId node, long incarnation, boolean statusRecorded) {
    this.statusRecorded = statusRecorded;
    this.node = node;
    this.incarnation = incarnation;
  }

  /** Returns the name under which the worker will return. */
  public NodeId node() {
    return node;
  }

  /** Returns the incarnation that has ended. */
  public long incarnation() {
    return incarnation;
  }

  /** Returns whether an exit status can be expected, which tells a crash from a kill. */
  public boolean isStatusRecorded() {
    return statusRecorded;
  }

  /** Returns the cause. */
  public Cause cause() {
    return cause;
  }

  /** Records evidence. That of a crash outweighs any other, because a task can provoke a kill. */
  public synchronized void recordCause(Cause evidence) {
    if (cause == Cause.UNKNOWN || evidence == Cause.CRASHED) {
      cause = evidence;
    }
  }

  /** Returns whether the worker is still expected back. */
  public boolean isAwaited() {
    return awaited;
  }

  void endWait() {
    awaited = false;
  }

  /** Returns whether the worker seems to die whatever the input, so that no input is suspected. */
  public boolean isDueToMachine() {
    return dueToMachine;
  }

  void blameMachine() {
    dueToMachine = true;
    endWait();
  }

  boolean isCrash() {
    return cause == Cause.CRASHED;
  }

  boolean mayBeDueToInput() {
    Cause known = cause;
    return !dueToMachine && (known == Cause.UNKNOWN || known == Cause.CRASHED);
  }
}
