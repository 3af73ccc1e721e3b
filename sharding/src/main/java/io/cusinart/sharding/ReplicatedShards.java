package io.cusinart.sharding;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A {@link ReplicatedStateMachine} for each shard of a key space. Any node accepts commands and
 * queries and passes them on to the leader of the shard. Thread-safe; only closing blocks.
 *
 * <p>A command is carried out at most once, also if it is sent again after a failure. It fails with
 * {@link RuntimeFailure.Unavailable} if it was certainly not carried out, and with {@link
 * RuntimeFailure.Indeterminate} if it may have been. A command or query has at most 8 MiB, a reply
 * at most 15 MiB; larger ones fail with {@link RuntimeFailure.Invalid}.
 *
 * <p>Commands that are in flight together may be applied in any order, even if one thread sent
 * them. To order them, wait for each reply, combine them into one command, or give them sequence
 * numbers that the state machine checks.
 *
 * <p>Arrays are copied, so a caller may reuse its argument at once, and may modify a reply.
 *
 * <p>Stages complete on the threads of the replicas and of the network, which must not be blocked.
 */
public interface ReplicatedShards extends AutoCloseable {

  /** Returns the number of shards, which never changes. */
  int count();

  /** Returns the shard of a key: 0 to {@code count() - 1}. */
  int shardOf(byte[] key);

  /** Replicates a command, applies it and returns the reply of the state machine. */
  CompletionStage<byte[]> execute(int shard, byte[] command);

  /** Answers a query from a state that includes all commands that ended before the call. */
  CompletionStage<byte[]> query(int shard, byte[] query);

  /**
   * Waits for the answer of {@link ReplicatedStateMachine#watch}: that of the local replica of a
   * {@link DiskStateMachine}, or else that of the leader. The result is empty if there was none in
   * time, or if the replica has lost its leader or loaded a snapshot; the caller then sends a query
   * or watches again. Fails with {@link RuntimeFailure.Unavailable} if no replica accepts the
   * watch.
   *
   * @param wait at most one minute
   */
  default CompletionStage<byte[]> watch(int shard, byte[] query, Duration wait) {
    return CompletableFuture.failedStage(
        new RuntimeFailure.Unavailable("these shards have no watches", wait));
  }

  /**
   * Returns the reason why no further data should be stored in a shard: the disk of a replica has
   * reached its reserve, and the replicas with space are not a majority. The shards refuse nothing
   * themselves. A service that then sends only deletions stays available, whereas a replica stops
   * when its disk is full. Nodes learn of a shortage at different times, so a state machine must
   * not depend on it in {@link ReplicatedStateMachine#apply}.
   */
  default Optional<String> findDiskShortage(int shard) {
    return Optional.empty();
  }

  /**
   * Returns the highest version of the service's commands that all replicas are known to
   * understand. It never decreases, but may be 0 until a starting node has heard from the others.
   * Nodes learn of a new version at different times, so a state machine must not depend on it.
   */
  default int commonVersion() {
    return 0;
  }

  /**
   * Checks that all replicas understand a version of the service's commands. On a starting node the
   * stage completes once that is known, or fails with {@link RuntimeFailure.Unavailable}.
   */
  default CompletionStage<Boolean> supports(int version) {
    return CompletableFuture.completedStage(version <= commonVersion());
  }

  /** Hands over the leadership of this node and stops its replicas. Blocks for at most 4 s. */
  @Override
  void close();
}
