package io.cusinart.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.log.ReorderBuffer.Output;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.v1.LogProto;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a computation for each record of a log, at least once: it reads ahead, runs the records on
 * the cluster, and appends and commits the results in order as they arrive. Thread-safe.
 *
 * <p>The processor of {@link ConsumerGroup#deliverTo} delivers the records to entities instead. Of
 * the following, only the next paragraph applies to it.
 *
 * <p>Of several processors of one group, one works and the others stand by. It waits while the log
 * or the cluster is unavailable, and stops when it is closed or a record fails without a log for
 * failures.
 *
 * <p>It runs one record for each 4 MiB of its heap at a time, and at most 1,000. Records run up to
 * about 10,000 offsets ahead of the last commit, or fewer if they are large, and the offset of one
 * that holds up its group is logged after 30 s. The first, tenth, hundredth failure and so on are
 * logged. While other records run, results are collected for up to 50 ms, so that they share an
 * append and a commit.
 *
 * <p>Results that wait for an earlier record take at most a sixteenth of the heap, between 4 and
 * 256 MiB, and the records that are read ahead about a quarter as much. With large results, fewer
 * records run at a time. A result that does not fit is dropped, and its record runs again.
 */
public final class LogProcessor implements AutoCloseable {

  static final Duration PAUSE = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(LogProcessor.class);
  private static final int PAGE_RECORDS = 1_000;
  private static final Duration READ_WAIT = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  /** The work of a processor, from its group's offset on, for as long as it holds the lease. */
  interface Work {
    void run(LogProcessor processor, long offset) throws InterruptedException;
  }

  private final ConsumerGroup group;
  private final Work work;
  private final ProcessorWarnings warnings;
  private final LogClient client;
  private final GroupLease lease;
  private final Thread thread;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicLong expired = new AtomicLong();

  /** Completes at the next commit. */
  private volatile CompletableFuture<Boolean> progress = new CompletableFuture<>();

  private volatile boolean closed;

  /** True if the work begins with a commit, which may set the group back. */
  private final boolean checksOffset;

  /** True while that commit is outstanding, so that the group's offset says nothing. */
  private volatile boolean uncheckedOffset;

  // Used by the processor's thread only.
  private final String producer = UUID.randomUUID().toString();
  private final Map<String, Long> sequences = new HashMap<>();

  LogProcessor(ConsumerGroup group, Work work, boolean checksOffset) {
    this.group = group;
    this.work = work;
    this.checksOffset = checksOffset;
    this.uncheckedOffset = checksOffset;
    this.client = group.log.logs().client();
    this.warnings = new ProcessorWarnings(group.log.name(), group.name, client.scheduler());
    this.lease = new GroupLease(group);
    this.thread = Thread.ofVirtual().name("log-processor-" + group.name).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  private void run() {
    Throwable failure = null;
    try {
      while (!closed) {
        OptionalLong offset = retry(lease::acquire);
        uncheckedOffset = checksOffset && offset.isPresent();
        if (offset.isPresent()) {
          work.run(this, offset.getAsLong());
        }
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException | RuntimeException | Error thrown) {
      failure = thrown instanceof LogFailure known ? known.toRuntimeFailure() : thrown;
    }
    var _ = Thread.interrupted();
    var _ = awaitAtMost(lease.release(), STOP_TIMEOUT);
    if (closed || failure == null) {
      stopped.complete(null);
    } else {
      LOG.warn("The processor of group [{}] has stopped: {}", group.name, failure.toString());
      stopped.completeExceptionally(failure);
    }
    progress.complete(true);
  }

  /** Processes records for as long as this processor holds the lease. */
  void processFrom(long start, RecordTasks<?> tasks) throws InterruptedException {
    for (long offset = start; !closed && lease.isHeld(); ) {
      LogCursor cursor = client.cursor(group.log.name(), OptionalLong.of(offset));
      Optional<LogFailure> unreadable =
          new ProcessorRun(group, tasks, warnings, new LeasedLogs(cursor), offset).run();
      if (unreadable.isEmpty()) {
        return;
      }
      offset = skipExpired(unreadable.get(), cursor.offset());
    }
  }

  /** Returns the offset of the oldest record if retention has passed the group. */
  long skipExpired(LogFailure failed, long offset) throws InterruptedException {
    long first =
        failed.code() == Code.OUT_OF_RANGE
            ? retry(() -> Stages.join(client.describe(group.log.name()))).getFirst()
            : offset;
    if (first <= offset) {
      throw failed;
    }
    LOG.warn(
        "Retention has deleted offsets {} to {} of [{}] before group [{}] processed them",
        offset,
        first - 1,
        group.log.name(),
        group.name);
    expired.addAndGet(first - offset);
    commit(first);
    return first;
  }

  /** Returns the next records, or none after a wait. */
  List<CommitLogRecord> read(LogCursor cursor, int max) throws InterruptedException {
    return RecordConversion.recordsOf(
        retry(() -> Stages.join(cursor.next(max, LogCursor.MAX_PAGE_BYTES, READ_WAIT))));
  }

  /** Waits until it is known whether the lease is held, and returns that. */
  boolean confirmLease() throws InterruptedException {
    return !closed && retry(lease::confirm);
  }

  ProcessorWarnings warnings() {
    return warnings;
  }

  /** Reads from a cursor, and takes outputs for as long as this processor holds the lease. */
  private final class LeasedLogs implements ProcessorRun.Logs {

    private final LogCursor cursor;

    LeasedLogs(LogCursor cursor) {
      this.cursor = cursor;
    }

    @Override
    public List<CommitLogRecord> read() throws InterruptedException {
      return LogProcessor.this.read(cursor, PAGE_RECORDS);
    }

    @Override
    public boolean hasLease() {
      return lease.isCertain();
    }

    @Override
    public boolean confirmLease() throws InterruptedException {
      return LogProcessor.this.confirmLease();
    }

    /** Appends outputs and commits their records, unless the lease is lost. */
    @Override
    public void store(List<Output> outputs) throws InterruptedException {
      Output last = outputs.getLast();
      if (lease.isHeld()) {
        appendAll(group.results, outputs.stream().flatMap(each -> each.result().stream()).toList());
        appendAll(
            group.failures, outputs.stream().flatMap(each -> each.failure().stream()).toList());
        commit(last.offset() + (last.fatal().isPresent() ? 0 : 1));
      }
      if (last.fatal().isPresent()) {
        throw last.fatal().get();
      }
    }
  }

  /** Appends as an idempotent producer, so that a repeated request adds no duplicates. */
  void appendAll(Optional<CommitLog> target, List<LogProto.Record> records)
      throws InterruptedException {
    for (int from = 0, to; from < records.size(); from = to) {
      var request = new AppendRequest();
      int bytes = 0;
      for (to = from; to < records.size() && bytes < AppendRequest.MAX_VALUE_BYTES; to++) {
        request.add(records.get(to));
        bytes += records.get(to).getSerializedSize();
      }
      String name = target.orElseThrow().name();
      LogClient cluster = target.orElseThrow().logs().client();
      long sequence = sequences.getOrDefault(name, 0L);
      Operation append = request.build(name, producer, sequence);
      var _ = retry(() -> Stages.join(cluster.execute(append)));
      sequences.put(name, sequence + to - from);
    }
  }

  /** Commits an offset, or returns false if the lease is lost. */
  boolean commit(long offset) throws InterruptedException {
    boolean committed = retry(() -> lease.commit(offset));
    if (committed) {
      uncheckedOffset = false;
      CompletableFuture<Boolean> reached = progress;
      progress = new CompletableFuture<>();
      reached.complete(true);
    }
    return committed;
  }

  /** Repeats an idempotent call for as long as the log is unavailable and this processor runs. */
  <T> T retry(Supplier<T> call) throws InterruptedException {
    return retry("logs", call);
  }

  <T> T retry(String store, Supplier<T> call) throws InterruptedException {
    for (boolean first = true; ; first = false) {
      try {
        return call.get();
      } catch (LogFailure | RuntimeFailure thrown) {
        LogFailure failed = LogFailure.of(thrown);
        if (!failed.isTransient() || closed || stopped.isDone()) {
          throw failed;
        }
        if (first) {
          LOG.warn("Group [{}] waits for its {}: {}", group.name, store, failed.getMessage());
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private static boolean awaitAtMost(CompletionStage<?> stage, Duration timeout) {
    return stage
        .handle((_, _) -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /**
   * Waits until the group has reached the present end of the log, which includes the appends that
   * this node has in flight. The processor keeps running. Blocks.
   *
   * @throws RuntimeFailure if the processor stops before that
   * @throws CancellationException if the calling thread is interrupted
   */
  public void awaitEnd() {
    String log = group.log.name();
    try {
      group.log.logs().window().awaitQueued(log);
      // A command, unlike a query, is ordered after this node's appends.
      Operation describe = LogClient.on(log).setDescribe(true).build();
      long end = retry(() -> Stages.join(client.execute(describe))).getLogs(0).getNext();
      while (true) {
        CompletableFuture<Boolean> next = progress;
        boolean wasStopped = stopped.isDone();
        if ((!uncheckedOffset || end == 0)
            && retry(() -> Stages.join(client.describeGroup(log, group.name))).getOffset() >= end) {
          return;
        }
        if (wasStopped) {
          Stages.join(stopped);
          throw new RuntimeFailure.Invalid(
              "the processor of group [%s] was closed before the end of [%s]"
                  .formatted(group.name, log));
        }
        // The commits of another processor are only noticed by asking.
        Stages.join(next.copy().completeOnTimeout(true, PAUSE.toMillis(), TimeUnit.MILLISECONDS));
      }
    } catch (LogFailure failed) {
      throw failed.toRuntimeFailure();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the waiting thread was interrupted");
    }
  }

  /** Completes when the processor is closed, and fails if it stops by itself. */
  public CompletionStage<Void> whenStopped() {
    return stopped.minimalCompletionStage();
  }

  /** Returns false while this processor stands by, and after it has stopped. */
  public boolean isActive() {
    return lease.isHeld();
  }

  /** Returns the number of records that it has skipped because retention had deleted them. */
  public long expired() {
    return expired.get();
  }

  /**
   * Stops the processor, cancels its tasks and gives up its lease. Their records are processed
   * again by the next one. Blocks for at most 4 s.
   */
  @Override
  public void close() {
    closed = true;
    if (!stopped.isDone()) { // Otherwise the thread may be running the callbacks of whenStopped.
      thread.interrupt();
    }
    var _ = awaitAtMost(stopped, STOP_TIMEOUT.multipliedBy(2));
  }
}
