package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one call of {@code runWhenDue} how many entities to lease from each shard, and when
 * their tasks start and time out. It leases only what it can start, so a backlog stays in the
 * store, where other callers find it. Pure; not thread-safe.
 */
final class DueDispatcher {

  /** The limit of one shard's tasks that are not slow, unless the caller has given a number. */
  private static final int MAX_RECENT = 8;

  private static final Duration SLOW = Duration.ofSeconds(2);

  /** A request that must be sent. */
  record Poll(int shard, LeaseDue request) {}

  private record Lease(int shard, DueEntity entity) {}

  private final Duration timeout;
  private final OptionalInt concurrency;
  private final AdaptiveConcurrency adaptive;
  private final List<HeldLeases> shards;

  /** The shards that may have due entities, which get free places in this order (round robin). */
  private final Set<Integer> candidates = new LinkedHashSet<>();

  /** The leases whose tasks have not started. Only those of a late reply have to wait. */
  private final Queue<Lease> leased = new ArrayDeque<>();

  private final SequencedSet<DueAttempt> running = new LinkedHashSet<>();

  /** The running attempts, and those that ignore their timeout. */
  private int threads;

  private long attempts;
  private boolean closed;

  DueDispatcher(DueWork work, int shardCount, long holder, long nowNanos) {
    this.timeout = work.timeout();
    this.concurrency = work.concurrency();
    this.adaptive = new AdaptiveConcurrency(timeout, nowNanos);
    this.shards =
        Stream.generate(() -> new HeldLeases(work.type(), holder)).limit(shardCount).toList();
    for (int shard = 0; shard < shardCount; shard++) {
      candidates.add(shard);
    }
  }

  /** Handles the end of the interval that follows each request to a shard, and each reply. */
  void onInterval(int shard) {
    shards.get(shard).onInterval();
    candidates.add(shard);
  }

  void onLeased(Poll poll, List<DueEntity> entities) {
    HeldLeases shard = shards.get(poll.shard());
    shard.onReply(poll.request());
    if (entities.size() >= poll.request().limit()) {
      candidates.add(poll.shard());
    }
    for (DueEntity entity : entities) {
      if (closed) {
        shard.end(entity, null);
      } else if (shard.accept(entity)) {
        leased.add(new Lease(poll.shard(), entity));
      }
    }
  }

  void onUnavailable(Poll poll) {
    shards.get(poll.shard()).onUnavailable();
  }

  /** Handles the end of an attempt's thread, also after its timeout. */
  void onReturned(DueAttempt attempt, @Nullable String failure, long nowNanos) {
    threads--;
    HeldLeases shard = shards.get(attempt.shard());
    shard.onThreadEnded(attempt.entity());
    if (running.remove(attempt)) {
      shard.end(attempt.entity(), failure);
      candidates.add(attempt.shard());
      if (failure == null) {
        adaptive.onSuccess(attempt, nowNanos);
      }
    }
  }

  /** Returns the attempts that must be started. */
  List<DueAttempt> takeStarts(long nowNanos) {
    var starts = new ArrayList<DueAttempt>();
    while (!leased.isEmpty() && threads < concurrency.orElse(Integer.MAX_VALUE)) {
      Lease lease = leased.remove();
      var attempt =
          new DueAttempt(++attempts, lease.shard(), lease.entity(), nowNanos, running.size() + 1);
      threads++;
      running.add(attempt);
      starts.add(attempt);
    }
    return starts;
  }

  /**
   * Returns the attempts that must be interrupted. The youngest is first, because it could
   * otherwise take the connection of an older one, and be interrupted while it uses it.
   */
  List<DueAttempt> takeOverdue(long nowNanos) {
    List<DueAttempt> overdue =
        running.stream().takeWhile(each -> each.hasRunFor(timeout, nowNanos)).toList();
    for (DueAttempt attempt : overdue) {
      running.remove(attempt);
      adaptive.onTimeout(attempt, nowNanos);
      shards.get(attempt.shard()).abandon(attempt.entity(), describeTimeout(attempt));
    }
    return overdue.reversed();
  }

  private String describeTimeout(DueAttempt attempt) {
    String text =
        "it was interrupted after %s ms; shorten it, or pass a longer timeout to runWhenDue"
            .formatted(timeout.toMillis());
    return attempt.concurrency() == 1
        ? text
        : "%s, or a lower concurrency if its %s concurrent tasks waited for each other"
            .formatted(text, attempt.concurrency());
  }

  /** Returns the requests that must be sent. Must be called after {@link #takeStarts}. */
  List<Poll> takePolls(long nowNanos) {
    int[] limits = closed ? new int[shards.size()] : shareFreePlaces(nowNanos);
    var polls = new ArrayList<Poll>();
    for (int i = 0; i < limits.length; i++) {
      HeldLeases shard = shards.get(i);
      if (limits[i] > 0 || (shard.needsRequest() && (!closed || shard.isAvailable()))) {
        polls.add(new Poll(i, shard.newRequest(limits[i])));
      }
    }
    return polls;
  }

  private int[] shareFreePlaces(long nowNanos) {
    int free = countFreePlaces(nowNanos);
    int[] rooms = findRooms(nowNanos);
    List<Integer> ready = candidates.stream().filter(shard -> rooms[shard] > 0).toList();
    var limits = new int[shards.size()];
    for (int i = 0; i < ready.size() && free > 0; i++) {
      int shard = ready.get(i);
      limits[shard] = Math.min(rooms[shard], Math.ceilDiv(free, ready.size() - i));
      free -= limits[shard];
      candidates.remove(shard);
    }
    return limits;
  }

  private int countFreePlaces(long nowNanos) {
    int unused =
        concurrency.isPresent()
            ? concurrency.getAsInt() - threads
            : adaptive.update(running.size(), nowNanos) - running.size();
    return unused - leased.size() - shards.stream().mapToInt(HeldLeases::reserved).sum();
  }

  /** Returns the most tasks that each shard may add. Slow ones must not block all others. */
  private int[] findRooms(long nowNanos) {
    int[] rooms = shards.stream().mapToInt(HeldLeases::room).toArray();
    if (concurrency.isEmpty()) {
      var recent = new int[rooms.length];
      running.reversed().stream()
          .takeWhile(each -> !each.hasRunFor(SLOW, nowNanos))
          .forEach(each -> recent[each.shard()]++);
      for (int shard = 0; shard < rooms.length; shard++) {
        rooms[shard] = Math.min(rooms[shard], MAX_RECENT - recent[shard]);
      }
    }
    return rooms;
  }

  /** Leases nothing more. The running attempts keep their leases until they return or time out. */
  void close() {
    closed = true;
    leased.forEach(each -> shards.get(each.shard()).end(each.entity(), null));
    leased.clear();
  }

  boolean isClosed() {
    return closed;
  }

  /** Tests if no attempt can time out any more. */
  boolean hasEnded() {
    return closed && running.isEmpty();
  }
}
