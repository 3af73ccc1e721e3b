package io.cusinart.files.internal.objects;

import io.cusinart.core.services.Scheduler;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand.Allocate;
import io.cusinart.files.internal.directory.DirectoryCommand.Release;
import io.cusinart.files.internal.directory.DirectoryReply.Allocated;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Hands out the ids of new chunks. While writes are frequent it allocates them in growing batches,
 * so that a small object needs one Raft command instead of two. Only one batch for each shard is in
 * flight, and ids that are not used soon are released, since each has a row in the directory.
 * Thread-safe.
 */
final class ChunkAllocator {

  private static final int MAX_BATCH = 64;
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  /** The spare ids of one shard. Guarded by its own lock. */
  private static final class Spares {
    final Deque<ChunkId> ids = new ArrayDeque<>();
    long sinceNanos;
    int requests;
    boolean refilling;
  }

  private final Scheduler scheduler;
  private final DirectoryClient directory;
  private final Duration lease;
  private final long maxAgeNanos;
  private final List<Spares> shards =
      Stream.generate(Spares::new).limit(DirectoryClient.SHARDS).toList();

  ChunkAllocator(Scheduler scheduler, DirectoryClient directory, Duration lease) {
    this.scheduler = scheduler;
    this.directory = directory;
    this.lease = lease;
    this.maxAgeNanos = Math.min(MAX_AGE.toNanos(), lease.toNanos() / 5);
  }

  /**
   * Returns an id whose lease has most of its time left. May block.
   *
   * @param grace time beyond the timeout for which the reply of a slow leader is awaited
   */
  ChunkId next(String bucket, Duration grace) {
    int shard = directory.shardOf(bucket);
    Spares spares = shards.get(shard);
    List<ChunkId> stale = List.of();
    long period;
    int count;
    synchronized (spares) {
      long now = scheduler.nanoTime();
      if (spares.requests == 0 || now - spares.sinceNanos > maxAgeNanos) {
        stale = List.copyOf(spares.ids);
        spares.ids.clear();
        spares.sinceNanos = now;
        spares.requests = 0;
      }
      spares.requests++;
      // Many writers would each allocate singly while the next batch is on its way.
      boolean refillEarly = spares.requests > MAX_BATCH && spares.ids.size() < MAX_BATCH / 2;
      if (!spares.ids.isEmpty() && (spares.refilling || !refillEarly)) {
        return spares.ids.remove();
      }
      period = spares.sinceNanos;
      count = spares.refilling ? 1 : Math.min(spares.requests, MAX_BATCH);
      spares.refilling |= count > 1;
    }
    release(shard, stale);
    return count == 1
        ? allocate(bucket, 1, grace).getFirst()
        : refill(bucket, count, period, grace);
  }

  private ChunkId refill(String bucket, int count, long period, Duration grace) {
    int shard = directory.shardOf(bucket);
    Spares spares = shards.get(shard);
    List<ChunkId> rest = List.of();
    try {
      List<ChunkId> ids = allocate(bucket, count, grace);
      rest = ids.subList(1, ids.size());
      return ids.getFirst();
    } finally {
      synchronized (spares) {
        spares.refilling = false;
        if (spares.sinceNanos == period) {
          spares.ids.addAll(rest);
          rest = List.of();
        }
      }
      release(shard, rest);
    }
  }

  /** Allocates ids with one command. Blocks. */
  List<ChunkId> allocate(String bucket, int count, Duration grace) {
    var command =
        new Allocate(bucket, ThreadLocalRandom.current().nextLong(), lease.toMillis(), count);
    return directory.prepare(bucket, command, Allocated.class, grace).ids();
  }

  private void release(int shard, List<ChunkId> ids) {
    if (!ids.isEmpty()) {
      directory.send(shard, new Release(ids));
    }
  }
}
