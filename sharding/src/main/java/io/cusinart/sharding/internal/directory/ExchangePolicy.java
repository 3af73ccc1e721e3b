package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Decides with which workers a node exchanges its {@link TableState}. Pure; not thread-safe.
 *
 * <p>A node sends news about itself, and about the shards that it leads, to all workers at once. It
 * forwards news from other nodes to only a few workers a second (anti-entropy), in case they have
 * missed it. Otherwise each new leader would cost a call between every two workers.
 */
final class ExchangePolicy {

  /** Number of workers in each round of anti-entropy. */
  private static final int FAN_OUT = 3;

  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);

  private long roundNanos;
  private int position;

  ExchangePolicy(long nowNanos) {
    this.roundNanos = nowNanos;
  }

  /**
   * Returns whether a worker must get this node's state at once.
   *
   * @param delivered the state that the worker has got last
   * @param receiver the member that the worker is
   */
  static boolean hasNews(TableState own, TableState delivered, long receiver) {
    MemberReport now = own.reportOrNone();
    MemberReport before = delivered.reportOrNone();
    return !own.withReport(before).equals(delivered)
        || now.availability() != before.availability()
        || !now.retired().equals(before.retired())
        || !Objects.equals(now.versions(), before.versions())
        || !Objects.equals(now.condition(), before.condition())
        || leadsChangedShard(own.member(), now.table(), before.table())
        // Only the members of its shards check the history of a disk.
        || (!now.history().equals(before.history())
            && now.table().rows().stream()
                .anyMatch(row -> row.includes(own.member()) && row.includes(receiver)));
  }

  private static boolean leadsChangedShard(long member, PartitionTable now, PartitionTable before) {
    return IntStream.range(0, now.rows().size())
        .filter(shard -> now.rowOf(shard).leader() == member)
        .anyMatch(shard -> !now.rowOf(shard).equals(before.rowOf(shard)));
  }

  /** Returns those to call now of the workers that can wait. They take turns if they are many. */
  List<PeerId> select(List<PeerId> workers, long nowNanos) {
    if (workers.isEmpty() || nowNanos - roundNanos < ROUND_INTERVAL.toNanos()) {
      return List.of();
    }
    roundNanos = nowNanos;
    if (workers.size() <= FAN_OUT) {
      return workers;
    }
    position = (position + FAN_OUT) % workers.size();
    return IntStream.range(position, position + FAN_OUT)
        .mapToObj(index -> workers.get(index % workers.size()))
        .toList();
  }
}
