package io.cusinart.files.internal.objects;

import io.cusinart.core.services.Scheduler;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand.Allocate;
import io.cusinart.files.internal.directory.DirectoryReply.Allocated;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Hands out the ids of new chunks. While writes are frequent it allocates them in growing batches,
 * so that a small object needs one Raft command instead of two. Ids that are not used soon are
 * forgotten, and their rows expire. Thread-safe.
 */
final class ChunkAllocator {

  private static final int MAX_BATCH = 64;
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  /** The spare ids of one shard. Guarded by its own lock. */
  private static final class Spares {
    final Deque<ChunkId> ids = new ArrayDeque<>();
    long sinceNanos;
    int requests;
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

  /** Returns an id whose lease has most of its time left. May block. */
  ChunkId next(String bucket) {
    int shard = directory.shardOf(bucket);
    Spares spares = shards.get(shard);
    long period;
    int count;
    synchronized (spares) {
      long now = scheduler.nanoTime();
      if (spares.requests == 0 || now - spares.sinceNanos > maxAgeNanos) {
        spares.ids.clear();
        spares.sinceNanos = now;
        spares.requests = 0;
      }
      spares.requests++;
      if (!spares.ids.isEmpty()) {
        return spares.ids.remove();
      }
      period = spares.sinceNanos;
      count = Math.min(spares.requests, MAX_BATCH);
    }
    var command =
        new Allocate(bucket, ThreadLocalRandom.current().nextLong(), lease.toMillis(), count);
    List<ChunkId> ids = directory.execute(shard, command, Allocated.class).ids();
    synchronized (spares) {
      if (spares.sinceNanos == period) {
        spares.ids.addAll(ids.subList(1, ids.size()));
      }
    }
    return ids.getFirst();
  }
}
