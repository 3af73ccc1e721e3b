package io.cusinart.benchmarks.harness;

import java.util.List;

/**
 * The client of a measured system. Called by one thread at a time, and while a member is killed,
 * also by the threads that report failures.
 */
public interface PeerDriver {

  /** Returns the number of members that can run tasks. */
  int members() throws Exception;

  /** Submits a task, which the system assigns to a member. Does not wait for it. */
  void submit(TaskKind body, int number, CompletionCallback<Long> callback) throws Exception;

  /** Submits a task that returns these bytes. Does not wait for it. */
  void echo(byte[] bytes, CompletionCallback<byte[]> callback) throws Exception;

  /**
   * Runs {@link TaskKind#NO_OP} for all numbers, with the method by which the system submits many
   * tasks at once. Blocks.
   */
  void bulk(SequenceChecker numbers) throws Exception;

  /** Returns false if the system cannot submit many tasks at once. */
  default boolean hasBulk() {
    return true;
  }

  /** Runs a {@link TaskKind#NO_OP}, and waits with the system's own blocking method. Blocks. */
  default long call(int number) throws Exception {
    throw new MeasurementFailure("the system is not part of this benchmark");
  }

  /** Runs {@link TaskKind#SPIN} this many times in one call, and returns the results. Blocks. */
  default List<Long> spinAll(int micros, int count) throws Exception {
    throw new MeasurementFailure("the system is not part of this benchmark");
  }
}
