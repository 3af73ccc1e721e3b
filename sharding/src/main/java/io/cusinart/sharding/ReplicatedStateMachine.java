package io.cusinart.sharding;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A deterministic state machine that a group of nodes replicates: each of them applies the same
 * commands in the same order. Called by one thread at a time.
 *
 * <p>Its state and replies may depend only on its commands and their times: not on clocks, random
 * numbers, the order of a hash map or the node.
 *
 * <p>The argument {@code timeMillis} counts the time during which the shard has had a leader. It
 * never decreases from one command to the next, and the time that queries see is preserved across
 * elections. After a restart of the replicas it continues from the log, which is at most 5 s behind
 * the last query, or 60 s in an idle shard.
 */
public interface ReplicatedStateMachine {

  /**
   * Applies a command and returns its reply. A command that cannot be carried out has a reply that
   * says so; an exception stops the shard until the code is corrected or an operator skips the
   * command.
   *
   * @param command the command, which must not be modified
   * @param timeMillis time of the group: it never goes backwards, and stands still while the group
   *     has no leader
   */
  byte[] apply(byte[] command, long timeMillis);

  /**
   * Answers a query without a change. An exception fails this query only.
   *
   * @param timeMillis time of the group, at least that of the last command
   */
  byte[] query(byte[] query, long timeMillis);

  /**
   * Answers a query as soon as there is something new for it, with at least one byte. The stage may
   * complete on any thread. It is cancelled when its caller no longer waits, and the state machine
   * should then drop it. The replica may be behind the others, so the answer must not claim that
   * something is absent. After {@link RuntimeFailure.Corrupt} another replica is asked.
   */
  default CompletionStage<byte[]> watch(byte[] query) {
    return CompletableFuture.failedStage(
        new RuntimeFailure.Invalid("the state machine does not implement watch; use query"));
  }

  /**
   * Returns a command that is due at this time although no client sent it, such as the removal of
   * an expired key. Called on the leader, about ten times a second.
   */
  default Optional<byte[]> dueCommand(long timeMillis) {
    return Optional.empty();
  }

  /**
   * Returns the command that the leader logs in place of this one. It may add a few bytes of input
   * on which replicas would otherwise disagree, such as the wall-clock time. Called for due
   * commands too. Must not throw, modify the argument or depend on the state, which may lag the
   * log.
   */
  default byte[] prepare(byte[] command) {
    return command;
  }

  /**
   * Returns the approximate size of the state in the heap: 0 only if it holds no data, negative if
   * unknown. Must be cheap. The size is used to place replicas, and to free disk space after the
   * state has shrunk.
   *
   * <p>When the size has halved, a snapshot is written immediately.
   */
  default long sizeBytes() {
    return -1;
  }

  /**
   * Returns a view of the current state that is not affected by later commands. Another thread
   * writes it while this state machine goes on.
   */
  Snapshot snapshot();

  /** Replaces the state by that of a snapshot. */
  void restore(InputStream snapshot) throws IOException;

  /** An immutable view of the state at one position of the log. */
  @FunctionalInterface
  interface Snapshot {

    /** Writes the state. The same state always results in the same bytes. */
    void writeTo(OutputStream target) throws IOException;
  }
}
