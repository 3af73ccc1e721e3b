package io.cusinart.core.execution;

import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The submitters that have work waiting. A worker counts their backlog as its own, for the
 * autoscaler, and reports each change of its capacity to them. Thread-safe.
 */
final class SubmitterBacklogs {
  private static final long LEASE_NANOS = 3_000_000_000L;

  private record Lease(Request.Backlog backlog, ReplySender replies, long renewedNanos) {}

  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final WorkerPool cpu;
  private final WorkerPool blocking;
  private boolean contended;
  private List<Reply.Pool> published = List.of();

  SubmitterBacklogs(WorkerPool cpu, WorkerPool blocking) {
    this.cpu = cpu;
    this.blocking = blocking;
  }

  /** Records a submitter's backlog and replies with the current capacity. */
  synchronized void renew(Request.Backlog backlog, ReplySender replies, long nowNanos) {
    leases.put(backlog.key().task().submitter(), new Lease(backlog, replies, nowNanos));
    List<Reply.Pool> pools = readPools();
    replies.tell(new Reply.Capacity(backlog.key(), pools.getFirst(), pools.getLast()));
    if (!pools.equals(published)) {
      // The submitters now differ in what they know, so the next sweep must update all of them.
      published = List.of();
    }
  }

  /** Drops expired leases, and sends the capacity to the other submitters if it has changed. */
  synchronized void sweep(Collection<TaskAttempt> attempts, long nowNanos) {
    leases.values().removeIf(lease -> nowNanos - lease.renewedNanos() > LEASE_NANOS);
    cpu.setBacklogged(
        leases.entrySet().stream()
            .filter(each -> leases.size() > 1 && each.getValue().backlog().nanos() > 0)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet()));
    contended =
        leases.size() > 1 && attempts.stream().map(TaskAttempt::priority).distinct().count() > 1;
    List<Reply.Pool> pools = readPools();
    if (!pools.equals(published)) {
      published = pools;
      for (Lease lease : leases.values()) {
        lease
            .replies()
            .tell(new Reply.Capacity(lease.backlog().key(), pools.getFirst(), pools.getLast()));
      }
    }
  }

  /**
   * Doubles the windows while submitters with different priorities compete. A pool can prefer a
   * priority only if a task of that priority is queued at the moment when a thread becomes free.
   */
  private List<Reply.Pool> readPools() {
    int factor = contended ? 2 : 1;
    return Stream.of(cpu.capacity(), blocking.capacity())
        .map(pool -> new Reply.Pool(factor * pool.threads(), pool.idle(), pool.queued()))
        .toList();
  }

  /** Returns the predicted run time of the work that all submitters hold for this worker. */
  long totalNanos() {
    return leases.values().stream().mapToLong(lease -> lease.backlog().nanos()).sum();
  }
}
