package io.cusinart.sharding;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A state machine with passive (primary-backup) replication: the leader alone executes a request,
 * and the log holds the resulting update, which all replicas {@linkplain #apply apply}. The
 * execution need not be deterministic and may take place on another thread.
 *
 * <p>The update takes the place of the request in its client's session. A request that arrives
 * twice is executed twice, but only the first of its updates is applied. A leader may have been
 * replaced without knowing it, so {@link #apply} must check that an update builds on the current
 * state.
 */
public interface PassiveStateMachine extends ReplicatedStateMachine {

  /**
   * Starts to execute a request on the leader. Must not block.
   *
   * @param proposer takes the update, once and on any thread
   * @return false if too many requests wait; the client sends this one again
   */
  boolean execute(byte[] request, Proposer proposer);

  /**
   * Starts to answer a query from the current state, in place of {@link #query}. Must not block.
   */
  CompletionStage<byte[]> queryAsync(byte[] query, long timeMillis);

  /**
   * Returns the commands that pass on what this leader keeps only in memory. Called before each
   * attempt at a planned change of leader, such as for balance or a drain. All replicas apply the
   * commands before the successor serves a request. This leader goes on if the attempt fails, and
   * answers queries meanwhile. Must not block.
   *
   * @param timeMillis the time of the group, as for {@link #apply}
   */
  default List<byte[]> handOver(long timeMillis) {
    return List.of();
  }

  /** The way into the log for the update of one request. */
  @FunctionalInterface
  interface Proposer {

    /** Proposes an update. The stage completes when the leader has applied or abandoned it. */
    CompletionStage<?> propose(byte[] update);
  }
}
