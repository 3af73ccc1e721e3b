package io.cusinart.sharding.internal.replica;

/**
 * Stops a replica whose data differs from its group's. The data is kept until an operator discards
 * it, or recovers the shard from it.
 */
public final class ReplicaConflict extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final long groupTerm;
  private final boolean recoverable;

  private ReplicaConflict(String reason, long groupTerm, boolean recoverable) {
    super(reason, null, false, false);
    this.groupTerm = groupTerm;
    this.recoverable = recoverable;
  }

  static ReplicaConflict withRecovery(long groupTerm) {
    return new ReplicaConflict(
        "was recovered on another node, which may lack writes that this replica has",
        groupTerm,
        true);
  }

  static ReplicaConflict withSkip(long groupTerm, long entry) {
    return new ReplicaConflict(
        "has skipped a command of entry " + entry + " that this replica has applied",
        groupTerm,
        false);
  }

  long groupTerm() {
    return groupTerm;
  }

  /** Returns true if the state is consistent with the replica's own log. */
  boolean isRecoverable() {
    return recoverable;
  }
}
