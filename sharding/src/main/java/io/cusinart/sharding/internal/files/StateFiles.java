package io.cusinart.sharding.internal.files;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.internal.protocol.FileCheck;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The part of a replica's state that is in files. The defaults are those of a state machine that
 * has none. Called on the replica's thread, except where noted.
 */
public interface StateFiles {

  /** The files of a state machine that keeps everything in the heap. */
  StateFiles NONE = new StateFiles() {};

  /** The share of the files in one snapshot. Its methods are called on any thread. */
  interface Checkpoint {

    /** The checkpoint of a state without files. */
    Checkpoint NONE = new Checkpoint() {};

    /** Makes the files durable, which must happen before the snapshot is. */
    default CompletionStage<?> force() {
      return CompletableFuture.completedStage(null);
    }

    /** Writes the start of the snapshot. */
    default void writeTo(OutputStream target) throws IOException {}

    /** Notes the end of the snapshot. */
    default void onEnded(boolean durable) {}
  }

  /** Starts over without files, for an empty state machine. */
  default void reset(ReplicatedStateMachine machine) {}

  /** Reads the start of a snapshot, and continues with its files. Blocks. */
  default void restore(InputStream snapshot) throws IOException {}

  /** Begins a snapshot of the current state. */
  default Checkpoint checkpoint() {
    return Checkpoint.NONE;
  }

  /** Returns true if files wait for a snapshot, to be unlinked or to become durable. */
  default boolean wantsSnapshot(boolean sending) {
    return false;
  }

  /** Takes a part of a snapshot that arrives from the leader. */
  default void receive(long offset, byte[] data) {}

  /**
   * Copies the files of the snapshot that has arrived.
   *
   * @param members the other members at the time of the snapshot
   * @param then runs on any thread when the files are durable
   */
  default void copy(long index, List<Long> members, Runnable then) {
    then.run();
  }

  /** Lets time pass. */
  default void tick(long appliedIndex) {}

  /** Returns false while a leader must hold commands back, for its disk or for a follower. */
  default boolean mayPropose(boolean sending) {
    return true;
  }

  /** Runs an action, on any thread, as soon as few enough writes are queued. */
  default void afterBacklog(Runnable then) {
    then.run();
  }

  /** Returns true while a follower must drop entries, because too many writes are queued. */
  default boolean isOverloaded() {
    return false;
  }

  /** Reads a part of a file for another replica. Thread-safe. */
  default CompletionStage<byte[]> serve(String file, long position, int length) {
    return CompletableFuture.failedStage(new RuntimeFailure.Invalid("the shard has no files"));
  }

  /** Starts or continues a check of all files before another member is removed. Thread-safe. */
  default FileCheck check(long leaving) {
    return FileCheck.PASSED;
  }

  /** Returns false while the disk is nearly full. Thread-safe. */
  default boolean hasSpace() {
    return true;
  }

  /** Returns a problem for operators, if there is one. Thread-safe. */
  default Optional<String> findProblem() {
    return Optional.empty();
  }

  /** Releases the files. Blocks. */
  default void close() {}
}
