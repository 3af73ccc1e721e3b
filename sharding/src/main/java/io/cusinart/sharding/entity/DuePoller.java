package io.cusinart.sharding.entity;

import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.entity.DueDispatcher.Poll;
import io.cusinart.sharding.entity.StoreOperation.Leased;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/** Leases due entities and runs their tasks, as a {@link DueDispatcher} decides. Thread-safe. */
final class DuePoller {

  static final Duration INTERVAL = Duration.ofSeconds(1);

  private final DueWork work;
  private final Scheduler scheduler;
  private final Function<Poll, CompletionStage<Leased>> store;
  private final DueDispatcher dispatcher;
  private final SequencedMap<DueAttempt, Future<?>> futures = new LinkedHashMap<>();
  private final List<Registration> timers;
  private boolean pollScheduled;

  DuePoller(
      DueWork work,
      Scheduler scheduler,
      int shards,
      Function<Poll, CompletionStage<Leased>> store) {
    this.work = work;
    this.scheduler = scheduler;
    this.store = store;
    this.dispatcher =
        new DueDispatcher(work, shards, scheduler.newRandom().nextLong(), scheduler.nanoTime());
    this.timers = new ArrayList<>(Collections.<Registration>nCopies(shards, () -> {}));
  }

  /** Interrupts the overdue tasks and starts others, now and after each interval. */
  synchronized void tick() {
    for (DueAttempt overdue : dispatcher.takeOverdue(scheduler.nanoTime())) {
      Objects.requireNonNull(futures.get(overdue)).cancel(true);
    }
    dispatch();
    if (!dispatcher.hasEnded()) {
      var _ = scheduler.after(INTERVAL, this::tick);
    }
  }

  private void dispatch() {
    dispatcher.takeStarts(scheduler.nanoTime()).forEach(this::start);
    if (!pollScheduled) {
      pollScheduled = true;
      // Tasks that end at about the same time share a request, which is sent without the lock.
      var _ = scheduler.after(Duration.ZERO, () -> takePolls().forEach(this::send));
    }
  }

  private synchronized List<Poll> takePolls() {
    pollScheduled = false;
    List<Poll> polls = dispatcher.takePolls(scheduler.nanoTime());
    polls.forEach(each -> restartTimer(each.shard()));
    return polls;
  }

  private void send(Poll poll) {
    var _ =
        store
            .apply(poll)
            .whenCompleteAsync(
                (reply, failure) -> {
                  if (failure == null) {
                    onLeased(poll, reply);
                  } else {
                    onUnavailable(poll, failure);
                  }
                },
                scheduler::execute);
  }

  private void restartTimer(int shard) {
    timers.set(shard, scheduler.after(INTERVAL, () -> onInterval(shard))).close();
  }

  private synchronized void onInterval(int shard) {
    dispatcher.onInterval(shard);
    dispatch();
  }

  private synchronized void onLeased(Poll poll, Leased reply) {
    if (!dispatcher.isClosed()) {
      reply.warnings().forEach(work::warnOfFailure);
    }
    dispatcher.onLeased(poll, reply.entities());
    dispatch();
    restartTimer(poll.shard());
  }

  private synchronized void onUnavailable(Poll poll, Throwable failure) {
    // A node closes its shards shortly before this poller, which is no outage.
    var _ = scheduler.after(INTERVAL, () -> warnOfOutage(failure));
    dispatcher.onUnavailable(poll);
    dispatch();
    restartTimer(poll.shard());
  }

  private synchronized void warnOfOutage(Throwable failure) {
    if (!dispatcher.isClosed()) {
      work.warnOfOutage(failure, scheduler.nanoTime());
    }
  }

  private void start(DueAttempt attempt) {
    FutureTask<Boolean> future = work.newFuture(attempt.entity());
    futures.put(attempt, future);
    scheduler.execute(() -> {
      future.run();
      var _ = Thread.interrupted(); // The interrupt was meant for the task alone.
      onReturned(attempt, future);
    });
  }

  private synchronized void onReturned(DueAttempt attempt, Future<?> future) {
    futures.remove(attempt);
    boolean failed = !dispatcher.isClosed() && future.state() == Future.State.FAILED;
    dispatcher.onReturned(
        attempt, failed ? work.describe(future.exceptionNow()) : null, scheduler.nanoTime());
    dispatch();
  }

  /** Interrupts the tasks, the youngest first, as after a timeout. */
  synchronized void close() {
    dispatcher.close();
    futures.reversed().values().forEach(each -> each.cancel(true));
  }
}
