package io.cusinart.state.internal;

import java.util.concurrent.CompletionStage;

/**
 * The numbers of the changes that a worker has made and received. A writer is the incarnation of a
 * worker. Thread-safe; never blocks.
 */
public interface ChangeTracker {
  /** Returns the latest incarnation of this worker; 0 before its replication has started. */
  long writer();

  /**
   * Returns a number that covers every update that has returned on this worker; 0 if there was
   * none. Changes that are sent together share a number.
   */
  long lastChange();

  /** Returns whether this replica has all changes of a writer up to a number. */
  boolean has(long writer, long number);

  /**
   * Asks a writer for its changes up to a number, or the other workers if it has left.
   *
   * @return completes with whether they have arrived: false if the writer is suspected, or has been
   *     silent for a second. Never fails, and never completes on an event loop.
   */
  CompletionStage<Boolean> catchUp(long writer, long number);

  /** Returns the number up to which all workers are known to have a writer's changes, or 0. */
  long stable(long writer);
}
