package io.cusinart.files.internal.objects;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand.Release;
import io.cusinart.files.internal.directory.DirectoryCommand.Renew;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Renews the leases of the chunks that this node writes or reads. Thread-safe. */
final class Leases implements AutoCloseable {

  private static final int RENEWALS_PER_LEASE = 5;
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);
  private static final int MAX_CHUNKS_PER_COMMAND = 50_000;

  /** The chunks of one reader or writer. */
  final class Lease implements Registration {

    private final Queue<ChunkId> chunks = new ConcurrentLinkedQueue<>();

    void add(ChunkId id) {
      chunks.add(id);
    }

    List<ChunkId> chunks() {
      return List.copyOf(chunks);
    }

    /** Ends the lease of a writer at once. The directory keeps the chunks that were committed. */
    void release() {
      close();
      List<ChunkId> allocated = chunks();
      if (!allocated.isEmpty()) {
        directory.send(allocated.getFirst().shard(), new Release(allocated));
      }
    }

    /** Ends the renewals. */
    @Override
    public void close() {
      open.remove(this);
    }
  }

  private final Scheduler scheduler;
  private final DirectoryClient directory;
  private final Duration duration;
  private final Set<Lease> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  Leases(Scheduler scheduler, DirectoryClient directory, Duration duration) {
    this.scheduler = scheduler;
    this.directory = directory;
    this.duration = duration;
    schedule();
  }

  /** Returns the time by which a reader may begin its lease after it has located the chunks. */
  long maxDelayNanos() {
    return Math.min(MAX_DELAY.toNanos(), duration.toNanos() / RENEWALS_PER_LEASE);
  }

  Lease open() {
    var lease = new Lease();
    open.add(lease);
    return lease;
  }

  private void schedule() {
    var _ = scheduler.after(duration.dividedBy(RENEWALS_PER_LEASE), this::renew);
  }

  private void renew() {
    if (closed) {
      return;
    }
    schedule();
    open.stream()
        .flatMap(each -> each.chunks.stream())
        .distinct()
        .collect(Collectors.groupingBy(ChunkId::shard))
        .forEach((shard, ids) ->
            ids.stream()
                .gather(Gatherers.windowFixed(MAX_CHUNKS_PER_COMMAND))
                .forEach(page -> directory.send(shard, new Renew(page))));
  }

  @Override
  public void close() {
    closed = true;
  }
}
