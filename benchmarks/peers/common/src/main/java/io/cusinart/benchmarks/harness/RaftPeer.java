package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** An implementation of Raft that is measured. Its state machine counts the commands. */
public interface RaftPeer {

  /** Size of each command. */
  int COMMAND_BYTES = 100;

  /** One member of the group. Thread-safe. */
  interface Replica {

    /** Returns whether this member leads. */
    boolean leads();

    /**
     * Replicates a command. The stage completes after the fsyncs of a majority and its application.
     */
    CompletionStage<?> submit(byte[] command);
  }

  /**
   * Starts a member of one group. Blocks.
   *
   * @param batching whether commands that wait share an entry of up to 64 KiB
   */
  Replica start(MemberAddress address, boolean batching) throws IOException;
}
