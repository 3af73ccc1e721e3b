package io.cusinart.sharding.entity;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.Leased;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Leases the due entities of one shard and runs their tasks. Each shard has its own poller, so that
 * an unavailable one holds up no other. Thread-safe.
 */
final class DuePoller {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * The limit of tasks that are not slow. Slow ones do not count, or they could block all others.
   */
  private static final int MAX_RECENT = 8;

  private static final Duration SLOW = Duration.ofSeconds(2);
  private static final int MAX_RUNNING = 512;

  private record Attempt(DueEntity entity, FutureTask<Boolean> future, long startNanos) {}

  private final DueWork work;
  private final Scheduler scheduler;
  private final Function<LeaseDue, CompletionStage<Leased>> shard;
  private final long holder;

  /** The attempts whose leases are renewed, by id. */
  private final Map<String, Attempt> running = new LinkedHashMap<>();

  /** The ids of the attempts that have timed out, and whose threads have not ended. */
  private final Set<String> abandoned = new HashSet<>();

  /** The ends that the leader has not confirmed. No attempt starts until it replies. */
  private final List<TaskEnd> ended = new ArrayList<>();

  private Registration timer = () -> {};
  private boolean polling;
  private boolean closed;

  DuePoller(DueWork work, Scheduler scheduler, Function<LeaseDue, CompletionStage<Leased>> shard) {
    this.work = work;
    this.scheduler = scheduler;
    this.shard = shard;
    this.holder = scheduler.newRandom().nextLong();
  }

  /** Sends the next request, unless one is in flight. */
  synchronized void poll() {
    if (polling || (closed && running.isEmpty() && ended.isEmpty())) {
      return;
    }
    polling = true;
    timer.close();
    olderThan(work.timeout()).forEach(this::abandon);
    int recent = running.size() - olderThan(SLOW).size();
    int room = Math.min(MAX_RECENT - recent, MAX_RUNNING - running.size() - abandoned.size());
    var request =
        new LeaseDue(
            work.type(),
            holder,
            List.copyOf(ended),
            List.copyOf(running.keySet()),
            closed ? 0 : room);
    var _ =
        shard
            .apply(request)
            .whenCompleteAsync(
                (reply, failure) -> {
                  if (failure == null) {
                    onLeased(request, reply);
                  } else {
                    onUnavailable(failure);
                  }
                },
                scheduler::execute);
  }

  private List<Attempt> olderThan(Duration age) {
    long now = scheduler.nanoTime();
    return running.values().stream()
        .filter(each -> Duration.ofNanos(now - each.startNanos()).compareTo(age) >= 0)
        .toList();
  }

  private synchronized void onLeased(LeaseDue request, Leased reply) {
    polling = false;
    ended.subList(0, request.ended().size()).clear();
    if (!closed) {
      reply.warnings().forEach(work::warnOfFailure);
    }
    reply.entities().forEach(this::start);
    timer = scheduler.after(ended.isEmpty() ? INTERVAL : Duration.ZERO, this::poll);
  }

  private synchronized void onUnavailable(Throwable failure) {
    polling = false;
    if (!closed) {
      work.warnOfOutage(failure, scheduler.nanoTime());
      timer = scheduler.after(INTERVAL, this::poll);
    }
  }

  private void start(DueEntity entity) {
    if (closed) {
      end(entity, null);
    } else if (abandoned.contains(entity.id())) {
      end(entity, "an earlier attempt ignores its interrupt; restart the program if it never ends");
    } else if (!running.containsKey(entity.id())) {
      var attempt = new Attempt(entity, work.newFuture(entity), scheduler.nanoTime());
      running.put(entity.id(), attempt);
      scheduler.execute(() -> run(attempt));
    }
  }

  private void run(Attempt attempt) {
    attempt.future().run();
    var _ = Thread.interrupted(); // The interrupt was meant for the task alone.
    onReturned(attempt);
  }

  private synchronized void onReturned(Attempt attempt) {
    DueEntity entity = attempt.entity();
    abandoned.remove(entity.id());
    if (running.remove(entity.id()) != null) {
      boolean failed = !closed && attempt.future().state() == Future.State.FAILED;
      end(entity, failed ? work.describe(attempt.future().exceptionNow()) : null);
      poll();
    }
  }

  private void abandon(Attempt attempt) {
    running.remove(attempt.entity().id());
    abandoned.add(attempt.entity().id());
    attempt.future().cancel(true);
    end(
        attempt.entity(),
        "it was interrupted after %s ms; shorten it, or pass a longer timeout to runWhenDue"
            .formatted(work.timeout().toMillis()));
  }

  private void end(DueEntity entity, @Nullable String failure) {
    ended.add(new TaskEnd(entity.id(), entity.version(), failure));
  }

  /** Interrupts the tasks, which keep their leases until they return or time out. */
  synchronized void close() {
    closed = true;
    running.values().forEach(each -> each.future().cancel(true));
  }
}
