package io.cusinart.sharding.internal.results;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.memory.Allowance;
import io.cusinart.core.internal.memory.NodeMemory;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReplicatedShards;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A result store on Raft shards. It survives a restart of all nodes if they have data directories.
 * Stages complete on virtual threads. Thread-safe.
 */
final class ShardedResultStore implements ResultStore {

  static final int SHARDS = 8;
  private static final String SERVICE = "results";
  private static final int MAX_KEY_LENGTH = 512;
  private static final int HEAP_DIVISOR = 16;
  private static final int SNAPSHOT_BYTES = 4 << 20;

  static final ShardSettings LAYOUT =
      ShardSettings.DEFAULT
          .withSpace(new HashSpace(SHARDS, HashSpace.DEFAULT_REPLICAS))
          .withSnapshotBytes(SNAPSHOT_BYTES);

  private final KernelServices node;
  private final NodeMemory memory;
  private final ReplicatedShards shards;
  private final Supplier<ResultSettings> settings;

  private ShardedResultStore(
      KernelServices node, ReplicatedShards shards, Supplier<ResultSettings> settings) {
    this.node = node;
    this.shards = shards;
    this.settings = settings;
    this.memory = NodeMemory.of(node);
    memory.declareLimit(SERVICE, () -> settings.get().maxMemoryBytes(), 1.0 / HEAP_DIVISOR);
  }

  /** Opens the store on a node, which closes it. Blocks while its files are read. */
  static ShardedResultStore open(KernelServices node, Supplier<ResultSettings> settings) {
    return new ShardedResultStore(
        node,
        RaftShards.openNamed(node, SERVICE, LAYOUT, ResultTable::new, ResultTable.DELETE_VERSION),
        settings);
  }

  @Override
  public CompletionStage<byte[]> putIfAbsent(String key, byte[] result, Duration timeToLive) {
    Optional<String> problem = checkKey(key).or(() -> checkResult(result, timeToLive));
    if (problem.isPresent()) {
      return CompletableFuture.failedStage(new RuntimeFailure.Invalid(problem.get()));
    }
    int shard = shards.shardOf(key.getBytes(UTF_8));
    Optional<String> shortage = shards.findDiskShortage(shard);
    if (shortage.isPresent()) {
      var full = new RuntimeFailure.Invalid("the result store is full: " + shortage.get());
      return find(key).thenApply(present -> present.orElseThrow(() -> full));
    }
    Allowance allowance = memory.allowanceOf(SERVICE);
    long limitBytes = Math.min(shardLimitBytes(), allowance.shardBytes());
    var put = new ResultTable.Put(key, result, Math.max(1, timeToLive.toMillis()), limitBytes);
    return shards
        .execute(shard, put.encode())
        .handleAsync(
            (reply, failure) -> {
              if (failure != null) {
                throw new CompletionException(PeerClient.causeOf(failure));
              }
              return ResultTable.resultOf(reply)
                  .orElseThrow(() -> full(result, limitBytes, allowance));
            },
            node.scheduler()::execute);
  }

  @Override
  public CompletionStage<Optional<byte[]>> find(String key) {
    Optional<String> problem = checkKey(key);
    if (problem.isPresent()) {
      return CompletableFuture.failedStage(new RuntimeFailure.Invalid(problem.get()));
    }
    byte[] query = key.getBytes(UTF_8);
    return shards
        .query(shards.shardOf(query), query)
        .handleAsync(
            (reply, failure) -> {
              if (failure != null) {
                throw new RuntimeFailure.Unavailable(
                    String.valueOf(PeerClient.causeOf(failure).getMessage()),
                    Duration.ofSeconds(1));
              }
              return ResultTable.resultOf(reply);
            },
            node.scheduler()::execute);
  }

  @Override
  public CompletionStage<Long> deleteByPrefix(String prefix) {
    Optional<String> problem = prefix.isEmpty() ? Optional.empty() : checkKey(prefix);
    if (problem.isPresent()) {
      return CompletableFuture.failedStage(new RuntimeFailure.Invalid(problem.get()));
    }
    byte[] command = new ResultTable.Delete(prefix).encode();
    return shards
        .supports(ResultTable.DELETE_VERSION)
        .thenCompose(supported -> {
          if (!supported) {
            throw new RuntimeFailure.Unavailable(
                "results can be deleted once all workers have been upgraded; use other keys until then",
                Duration.ofSeconds(10));
          }
          return deleteFrom(0, command, 0);
        });
  }

  /** Repeats the command on a shard until no result has the prefix, then on the next shards. */
  private CompletionStage<Long> deleteFrom(int shard, byte[] command, long deleted) {
    if (shard == SHARDS) {
      return CompletableFuture.completedStage(deleted);
    }
    return shards
        .execute(shard, command)
        .handleAsync(
            (reply, failure) -> {
              if (failure != null) {
                throw incomplete(PeerClient.causeOf(failure), deleted);
              }
              return ResultTable.Deleted.decode(reply);
            },
            node.scheduler()::execute)
        .thenCompose(reply ->
            deleteFrom(reply.more() ? shard : shard + 1, command, deleted + reply.count()));
  }

  private static RuntimeFailure incomplete(Throwable cause, long deleted) {
    return deleted == 0 && cause instanceof RuntimeFailure.Unavailable unchanged
        ? unchanged
        : new RuntimeFailure.Indeterminate(
            "the deletion has stopped after at least %s results (%s); repeat it"
                .formatted(deleted, cause.getMessage()));
  }

  private static Optional<String> checkKey(String key) {
    if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
      return Optional.of(
          "the key of a result must have 1 to %s characters but has %s; use a hash of a longer one"
              .formatted(MAX_KEY_LENGTH, key.length()));
    }
    return UTF_8.newEncoder().canEncode(key)
        ? Optional.empty()
        : Optional.of(
            "the key of a result has half of a surrogate pair; cut it between characters");
  }

  private Optional<String> checkResult(byte[] result, Duration timeToLive) {
    if (!timeToLive.isPositive() || timeToLive.compareTo(ResultSettings.MAX_TIME_TO_LIVE) > 0) {
      return Optional.of(
          "the time to live must be above zero and at most 365 d but is " + timeToLive);
    }
    long limit = settings.get().maxResultBytes();
    return result.length <= limit
        ? Optional.empty()
        : Optional.of(
            "the result has %s bytes, more than cusinart.results.max-result %s; return less, or raise it to at most 7 MiB"
                .formatted(result.length, limit));
  }

  /** Returns an equal share of the limit, because one worker may have replicas of all shards. */
  private long shardLimitBytes() {
    long configured = settings.get().maxMemoryBytes();
    if (configured > 0) {
      return configured / SHARDS;
    }
    long heap =
        node instanceof ActorAccess real ? real.leastWorkerHeapBytes() : node.maxHeapBytes();
    return heap / HEAP_DIVISOR / SHARDS;
  }

  private static RuntimeFailure full(byte[] result, long limitBytes, Allowance allowance) {
    if (limitBytes == allowance.shardBytes()) {
      return new RuntimeFailure.Invalid(
          "the result store is full: %s more bytes do not fit, because %s"
              .formatted(result.length, allowance.describe()));
    }
    return new RuntimeFailure.Invalid(
        ("the result store is full: %d more bytes do not fit into a shard's %d of %d bytes; raise"
                + " cusinart.results.max-memory (live: Results::MaxMemory), or run `cusinart results delete`")
            .formatted(result.length, limitBytes, limitBytes * SHARDS));
  }
}
