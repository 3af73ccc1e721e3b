package io.cusinart.state.replica;

import io.cusinart.state.crdt.CausalContext;
import java.util.List;

/** A request from one replica to another. Some name the incarnation of their sender. Immutable. */
sealed interface PeerRequest
    permits ReplicaRequest,
        PeerRequest.Changes,
        PeerRequest.Flush,
        PeerRequest.Pull,
        PeerRequest.Retire {

  /**
   * Deltas of the sender. With them, a receiver that has the sender's changes up to {@code after}
   * has those up to {@code upTo}.
   *
   * @param stable the number that all workers have confirmed
   */
  record Changes(long sender, long after, long upTo, long stable, List<ReplicaRequest> deltas)
      implements PeerRequest {}

  /** Asks the receiver to send its changes without delay. */
  record Flush(long sender) implements PeerRequest {}

  /** Asks the receiver to read a bucket from the sender, and to confirm it like a delta. */
  record Pull(long sender, int ordinal) implements PeerRequest {}

  /** Makes the receiver the owner of the counts with these dots, which no longer grow. */
  record Retire(CausalContext dots) implements PeerRequest {}
}
