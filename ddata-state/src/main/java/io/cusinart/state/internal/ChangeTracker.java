package io.cusinart.state.internal;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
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

  /**
   * Records that a removal or an update has returned. Its effect may rest on any change that this
   * replica has received, such as another worker's removal of the same entry.
   */
  default void dependOnReceived() {}

  /**
   * Returns the numbers of the changes of other writers on which such calls depend, unless all
   * workers have them. May raise {@link #lastChange}, so it must be called first.
   */
  default Map<Long, Long> dependencies() {
    return Map.of();
  }

  /**
   * Sends the writes that were made here at the level {@code local} to a second worker now.
   *
   * @return completes when that worker has them, when no other worker is trusted, or when none has
   *     answered for some seconds. Never fails, and may complete on an event loop. Callers share
   *     it, and must not complete it.
   */
  CompletableFuture<Void> replicate();

  /** Like {@link #replicate}, but leaves the writes to the next regular batch. */
  CompletableFuture<Void> whenReplicated();

  /** Fetches all that the trusted workers other than a writer have. Never fails. */
  CompletableFuture<Void> fetchFromOthers(long writer);

  /** Returns whether this replica has all changes of a writer up to a number. */
  boolean has(long writer, long number);

  /** Records that a task or a call begins to wait, which allows a few requests to writers. */
  default void beginWait() {}

  /**
   * Asks a writer for its changes up to a number, or the other workers if it has left. If too many
   * writers have been asked, it may only wait for them.
   *
   * @return completes with whether they have arrived: false if the writer is suspected, or has been
   *     silent for a second. Never fails, and never completes on an event loop.
   */
  CompletionStage<Boolean> catchUp(long writer, long number);

  /** Returns the number up to which all workers are known to have a writer's changes, or 0. */
  long stable(long writer);
}
