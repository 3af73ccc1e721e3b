package io.cusinart.state.replica;

import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The callers that wait until a second worker has the changes of this one. Thread-safe.
 *
 * <p>Only the worker that has last confirmed first is asked at once. The others get the changes
 * with the next regular batch, so a worker that hangs delays one wait by that interval, and is then
 * replaced. Nobody waits while no other worker is trusted, so that a partition stays writable.
 */
final class ReplicationWaits {

  /**
   * The time without a confirmation after which the waits end although other workers are trusted.
   * It is below the timeout of a client's call.
   */
  static final int MAX_SILENT_SECONDS = 8;

  private static final Duration TICK = Duration.ofSeconds(1);
  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationWaits.class);

  private final Scheduler scheduler;
  private final long self;
  private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
  private List<ChangeSender> trusted = List.of();
  private @Nullable ChangeSender preferred;

  /** The highest number that another worker has confirmed. */
  private long confirmed;

  /** The highest number that a worker was asked to confirm at once. */
  private long requested;

  /** The number that was last given up. Nobody waits until it is confirmed. */
  private long overdue;

  private int silentSeconds;
  private boolean ticking;

  /**
   * Creates an object without other workers.
   *
   * @param self the incarnation of this worker, which spreads the first choices of all workers
   */
  ReplicationWaits(Scheduler scheduler, long self) {
    this.scheduler = scheduler;
    this.self = self;
  }

  /** Sets the senders to the workers that are not suspected. Without any, all waits end. */
  void setTrusted(List<ChangeSender> senders) {
    List<CompletableFuture<Void>> ended;
    synchronized (this) {
      trusted = senders;
      if (preferred == null || !senders.contains(preferred)) {
        preferred = senders.isEmpty() ? null : senders.get(Math.floorMod(self, senders.size()));
      }
      ended = senders.isEmpty() ? take(waiting) : List.of();
    }
    ended.forEach(each -> scheduler.execute(() -> each.complete(null)));
  }

  /** Completes when the regular batches have taken the changes up to a number to another worker. */
  synchronized CompletableFuture<Void> whenConfirmed(long number) {
    if (number <= confirmed || confirmed < overdue || trusted.isEmpty()) {
      return DONE;
    }
    if (!ticking) {
      silentSeconds = 0;
      planTick();
    }
    return waiting.computeIfAbsent(number, _ -> new CompletableFuture<>());
  }

  /** Like {@link #whenConfirmed}, but sends the changes now. */
  CompletableFuture<Void> request(long number) {
    CompletableFuture<Void> result;
    ChangeSender asked = null;
    synchronized (this) {
      result = whenConfirmed(number);
      if (!result.isDone() && number > requested) {
        requested = number;
        asked = preferred;
      }
    }
    if (asked != null) {
      asked.flush();
    }
    return result;
  }

  /** Ends the waits up to the number that a worker has confirmed, on the calling thread. */
  void onConfirmed(ChangeSender sender) {
    List<CompletableFuture<Void>> ended;
    boolean behind = false;
    synchronized (this) {
      if (sender.merged() <= confirmed) {
        return;
      }
      confirmed = sender.merged();
      silentSeconds = 0;
      if (!sender.equals(preferred) && trusted.contains(sender)) {
        preferred = sender;
        behind = requested > confirmed;
      }
      ended = take(waiting.headMap(confirmed, true));
    }
    if (behind) {
      sender.flush();
    }
    ended.forEach(each -> each.complete(null));
  }

  private void planTick() {
    ticking = true;
    var _ = scheduler.after(TICK, () -> tick().forEach(each -> each.complete(null)));
  }

  /** Counts ticks instead of reading the clock, so that a pause of this worker ends no wait. */
  private synchronized List<CompletableFuture<Void>> tick() {
    ticking = false;
    if (waiting.isEmpty()) {
      return List.of();
    }
    if (++silentSeconds < MAX_SILENT_SECONDS) {
      planTick();
      return List.of();
    }
    overdue = waiting.lastKey();
    LOG.warn(
        "No other worker has confirmed the writes to replicated state within [{}] s; until one does, writes complete on this worker alone",
        MAX_SILENT_SECONDS);
    return take(waiting);
  }

  private static List<CompletableFuture<Void>> take(Map<Long, CompletableFuture<Void>> waits) {
    List<CompletableFuture<Void>> taken = List.copyOf(waits.values());
    waits.clear();
    return taken;
  }
}
