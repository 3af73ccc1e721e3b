package io.cusinart.log;

import io.cusinart.api.InputOutcome;
import io.cusinart.api.Outcome;
import io.cusinart.api.internal.InputFeed;
import io.cusinart.core.services.Scheduler;
import io.cusinart.log.ReorderBuffer.Output;
import io.cusinart.log.internal.machine.LogFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Moves a {@link RecordWindow} over a log for as long as a processor holds its lease. Reading,
 * running and storing overlap: one thread reads pages, one for each job collects outcomes and
 * starts the records that follow them, and the processor's own thread stores the outputs. The
 * monitor of this object guards the state that they share.
 */
final class ProcessorRun {

  /**
   * The longest time for which outputs wait for others while records run. A commit costs the
   * cluster as much as many short tasks.
   */
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(50);

  /**
   * The time for which a job takes further records. A job that has crashed a worker runs its other
   * tasks in child JVMs, which must not slow the processor down for good.
   */
  private static final Duration JOB_TIME = Duration.ofSeconds(5);

  /** The logs of the processor. */
  interface Logs {

    /** Returns the next records, or none after a wait. */
    List<CommitLogRecord> read() throws InterruptedException;

    /** Returns true if the lease is certainly held. Does not block. */
    boolean hasLease();

    /** Waits until it is known whether the lease is held, and returns that. */
    boolean confirmLease() throws InterruptedException;

    /** Stores the outputs of consecutive records. */
    void store(List<Output> outputs) throws InterruptedException;
  }

  private interface Activity {
    void run() throws InterruptedException;
  }

  private final ConsumerGroup group;
  private final RecordTasks<?> tasks;
  private final Logs logs;
  private final Scheduler clock;
  private final OutcomeConversion conversion;
  private final ExecutorService threads;

  // Guarded by this object.
  private final RecordWindow window;
  private final RepeatPolicy repeats;
  private final ProcessorWarnings warnings;
  private @Nullable InputFeed<CommitLogRecord> job;
  private long jobNanos;
  private Optional<LogFailure> readFailure = Optional.empty();
  private @Nullable Throwable failure;
  private boolean ended;

  ProcessorRun(
      ConsumerGroup group,
      RecordTasks<?> tasks,
      ProcessorWarnings warnings,
      Logs logs,
      long offset) {
    this.group = group;
    this.tasks = tasks;
    this.warnings = warnings;
    this.logs = logs;
    this.clock = group.log.logs().client().scheduler();
    this.conversion = new OutcomeConversion(group);
    this.window =
        new RecordWindow(offset, group.settings.keyOrder(), Runtime.getRuntime().maxMemory());
    this.repeats =
        new RepeatPolicy(group.settings.options().delivery(), group.settings.maxRepeats());
    this.threads =
        Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("log-records-" + group.name).factory());
  }

  /**
   * Processes records until the lease is lost, or until a read has failed and all earlier records
   * are stored. Returns the failure of that read. Cancels the tasks that still run.
   */
  Optional<LogFailure> run() throws InterruptedException {
    try (threads) {
      Future<?> reader = fork(this::readPages);
      try {
        return storeOutputs();
      } finally {
        end();
        reader.cancel(true);
      }
    }
  }

  private Future<?> fork(Activity activity) {
    return threads.submit(() -> {
      try {
        activity.run();
      } catch (InterruptedException | RuntimeException | Error thrown) {
        fail(thrown);
      }
    });
  }

  private synchronized void fail(Throwable thrown) {
    if (failure == null) {
      failure = thrown;
    }
    notifyAll();
  }

  /** A job without tasks is not interrupted, so that it is listed as finished. */
  private synchronized void end() {
    ended = true;
    notifyAll();
    warnings.stopWaiting();
    finishJob();
    if (!window.isIdle()) {
      var _ = threads.shutdownNow();
    }
  }

  private void readPages() throws InterruptedException {
    try {
      while (true) {
        awaitRoom();
        add(logs.read());
      }
    } catch (LogFailure failed) {
      synchronized (this) {
        readFailure = Optional.of(failed);
        notifyAll();
      }
    }
  }

  private synchronized void awaitRoom() throws InterruptedException {
    while (!window.hasRoom()) {
      wait();
    }
  }

  private synchronized void add(List<CommitLogRecord> page) {
    boolean wasEmpty = window.isEmpty();
    window.add(page);
    startRecords();
    if (wasEmpty) {
      notifyAll();
    }
  }

  /** Passes the records that may start to the current job, or to a new one. */
  private void startRecords() {
    if (ended || failure != null || !logs.hasLease() || !tasks.mayStart()) {
      return;
    }
    for (CommitLogRecord each : window.start()) {
      if (job == null) {
        var records = new InputFeed<CommitLogRecord>();
        job = records;
        jobNanos = clock.nanoTime();
        var _ = fork(() -> collectOutcomes(records));
      }
      job.add(each);
    }
  }

  private void finishJob() {
    if (job != null) {
      job.finish();
      job = null;
    }
  }

  private void collectOutcomes(InputFeed<CommitLogRecord> records) throws InterruptedException {
    try (var outcomes = tasks.stream(records)) {
      for (var each = outcomes.iterator(); each.hasNext(); ) {
        InputOutcome<CommitLogRecord, ?> next = each.next();
        if (tasks.onOutcome(next.outcome()) || !tryRepeat(next.input(), next.outcome())) {
          finish(conversion.outputOf(next.input(), next.outcome()));
        }
      }
    }
  }

  private synchronized boolean tryRepeat(CommitLogRecord record, Outcome<?> outcome) {
    boolean repeated = repeats.tryRepeat(record.offset(), outcome);
    if (repeated) {
      window.pause(record, clock.nanoTime() + LogProcessor.PAUSE.toNanos());
      warnings.onRepeated(record.offset(), outcome);
    }
    return repeated;
  }

  private synchronized void finish(Output output) throws InterruptedException {
    window.finish(output);
    startRecords();
    if (window.isCommitDue()) {
      notifyAll();
    }
    while (window.isFull() && !ended) {
      wait();
    }
  }

  private Optional<LogFailure> storeOutputs() throws InterruptedException {
    while (logs.confirmLease()) {
      List<Output> outputs = awaitOutputs();
      if (!outputs.isEmpty()) {
        logs.store(outputs);
      } else if (findReadFailure().isPresent()) {
        return findReadFailure();
      }
    }
    return Optional.empty();
  }

  private synchronized Optional<LogFailure> findReadFailure() {
    return readFailure.filter(_ -> window.isEmpty());
  }

  /** Returns the next outputs in order, or none after a short time. */
  private synchronized List<Output> awaitOutputs() throws InterruptedException {
    window.resume(clock.nanoTime());
    startRecords();
    awaitCommit();
    List<Output> outputs = window.take();
    if (outputs.isEmpty()) {
      throwIfFailed();
    } else {
      onTaken(outputs);
    }
    if ((outputs.isEmpty() && window.isIdle())
        || clock.nanoTime() - jobNanos >= JOB_TIME.toNanos()) {
      finishJob();
    }
    return outputs;
  }

  private void awaitCommit() throws InterruptedException {
    long start = clock.nanoTime();
    while (!window.isCommitDue() && failure == null && findReadFailure().isEmpty()) {
      if (!window.isEmpty()) {
        warnings.startWaiting(window.next());
      }
      Duration limit = window.isEmpty() ? LogProcessor.PAUSE : COMMIT_INTERVAL;
      long left = limit.toNanos() - (clock.nanoTime() - start);
      if (left <= 0) {
        return;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  private void onTaken(List<Output> outputs) {
    warnings.stopWaiting();
    // Before the commit, at which a program that awaits the end may exit.
    for (Output each : outputs) {
      each.failure()
          .map(RecordConversion::fromMessage)
          .ifPresent(letter ->
              warnings.onDeadLetter(each.offset(), letter, group.failures.orElseThrow().name()));
    }
    warnings.forgetBefore(window.next());
    repeats.forgetBefore(window.next());
    startRecords();
    notifyAll();
  }

  private void throwIfFailed() {
    switch (failure) {
      case null -> {}
      case RuntimeException known -> throw known;
      case Error error -> throw error;
      default -> throw new IllegalStateException(failure);
    }
  }
}
