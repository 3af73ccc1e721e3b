package io.cusinart.core.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the operations on all logs of a service in a {@link GroupCommitLoop}. Thread-safe; only
 * closing blocks.
 *
 * <p>Operations are written in the order in which they arrive. If the disk is full, they wait until
 * there is space.
 */
final class LogWriter implements GroupCommitLoop.Writer, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

  /** Once a frame has this size, further operations go into the next one. */
  private static final int MAX_FRAME_BYTES = 1_024 * 1_024;

  /** Maximum length of the entries that wait for the disk. */
  static final long MAX_WAITING_BYTES = 64L * 1_024 * 1_024;

  /** Pause between the frames that free disk space while no operation arrives. */
  private static final Duration CLEANING_DELAY = Duration.ofMillis(10);

  /** Interval at which a full disk is tried again without a new operation. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** The part of the memory of a log that is needed only until its operations are durable. */
  interface Buffer {

    /** Releases what the operations up to this number have needed. */
    void release(long operation);
  }

  private record Operation(Buffer buffer, LogRecord record) {}

  private record SyncRequest(long operation, Consumer<Optional<RuntimeFailure>> then) {}

  private final LogJournal journal;
  private final String service;
  private final GroupCommitLoop loop;
  private final Metrics.Timer syncTimes;
  private final Registration sizeGauge;
  private volatile long journalBytes;
  // Guarded by the lock of the loop.
  private List<Operation> arrived = new ArrayList<>();
  private List<SyncRequest> requested = new ArrayList<>();
  private long submitted;
  private long waitingBytes;

  /**
   * The operations that are not durable yet. Only for the writing thread, like all fields below.
   */
  private final Queue<Operation> batch = new ArrayDeque<>();

  private final Queue<SyncRequest> syncs = new ArrayDeque<>();

  /** Number of the last durable operation. */
  private long durable;

  private boolean sealed;
  private boolean cleaning;
  private boolean full;

  /** The reason why operations cannot be written now; empty if they can. Read by other threads. */
  private volatile String problem = "";

  /** The reason why nothing more is written. */
  private @Nullable RuntimeFailure failure;

  /** Creates a writer for the logs of a service, which closes the journal when it stops. */
  LogWriter(LogJournal journal, String service) {
    this(journal, service, Metrics.NONE);
  }

  LogWriter(LogJournal journal, String service, Metrics metrics) {
    this.journal = journal;
    this.journalBytes = journal.length();
    this.syncTimes =
        metrics.timer(
            "cusinart_log_sync_seconds", "Time of one write with its fsync.", "service", service);
    this.sizeGauge =
        metrics.gauge(
            "cusinart_log_bytes",
            "Size of the files of the logs.",
            () -> (double) journalBytes,
            "service",
            service);
    this.service = service;
    this.loop = new GroupCommitLoop("cusinart-logs-" + service, this);
  }

  /** Starts the thread. */
  void start() {
    loop.start();
  }

  /**
   * Adds an operation and returns its number. After a failure, the operation is ignored.
   *
   * @throws RuntimeFailure.Unavailable if it is an entry, and too many bytes wait for the disk
   */
  long submit(Buffer buffer, LogRecord record) {
    int bytes = record.bytes().length;
    boolean open = loop.lock();
    try {
      if (record.kind() == LogRecord.Kind.ENTRY && waitingBytes + bytes > MAX_WAITING_BYTES) {
        throw new RuntimeFailure.Unavailable(
            "%d MiB of log entries of [%s] wait for the disk, which is too slow or full; make room, or try again later"
                .formatted(waitingBytes >> 20, service),
            RETRY_INTERVAL);
      }
      waitingBytes += bytes;
      if (open) {
        arrived.add(new Operation(buffer, record));
      }
      return ++submitted;
    } finally {
      loop.unlock();
    }
  }

  /** Calls {@code then} as {@link io.cusinart.core.services.AppendLog#sync} says. */
  void sync(Consumer<Optional<RuntimeFailure>> then) {
    boolean open = loop.lock();
    try {
      if (open) {
        requested.add(new SyncRequest(submitted, then));
        return;
      }
    } finally {
      loop.unlock();
    }
    then.accept(
        Optional.of(
            new RuntimeFailure.Indeterminate(
                "the node is shutting down; operations that were not confirmed may be lost")));
  }

  /** Runs one round, for tests that have not started the thread. Returns false after the last. */
  boolean writeNext() {
    return loop.runRound();
  }

  @Override
  public boolean hasArrivals() {
    return !arrived.isEmpty() || !requested.isEmpty();
  }

  @Override
  public void takeArrivals() {
    batch.addAll(arrived);
    syncs.addAll(requested);
    arrived = new ArrayList<>();
    requested = new ArrayList<>();
  }

  @Override
  public Optional<Duration> idleTimeout() {
    if (full || cleaning) {
      return Optional.of(full ? RETRY_INTERVAL : CLEANING_DELAY);
    }
    return sealed ? Optional.empty() : Optional.of(GroupCommitLoop.SEALING_DELAY);
  }

  @Override
  public void write(boolean seal) throws IOException {
    try {
      while (!batch.isEmpty()) {
        writeFrame();
        sealed = false;
        resetFull();
        completeSyncs(durable, Optional.empty());
      }
      if (seal && (!sealed || cleaning)) {
        journal.write(List.of());
        journalBytes = journal.length();
        sealed = !cleaning;
        resetFull();
      }
      cleaning = journal.needsCleaning();
    } catch (DiskFullException refused) {
      reportFull(refused.reason());
    }
  }

  @Override
  public void finishRound() {
    if (failure != null) {
      batch.clear();
    }
    completeSyncs(Long.MAX_VALUE, Optional.ofNullable(failure));
  }

  @Override
  public void release() {
    sizeGauge.close();
    journal.close();
  }

  /** Writes as many operations as fit into a frame, and removes them from the batch. */
  private void writeFrame() throws IOException {
    var records = new ArrayList<LogRecord>();
    var buffers = new HashSet<Buffer>();
    int length = 0;
    long entries = 0;
    for (Operation each : batch) {
      if (length >= MAX_FRAME_BYTES) {
        break;
      }
      records.add(each.record());
      buffers.add(each.buffer());
      length += each.record().length();
      entries += each.record().bytes().length;
    }
    writeMeasured(records);
    records.forEach(_ -> batch.remove());
    durable += records.size();
    boolean _ = loop.lock();
    try {
      waitingBytes -= entries;
    } finally {
      loop.unlock();
    }
    buffers.forEach(each -> each.release(durable));
  }

  private void writeMeasured(List<LogRecord> records) throws IOException {
    long startNanos = System.nanoTime();
    journal.write(records);
    syncTimes.recordNanos(System.nanoTime() - startNanos);
    journalBytes = journal.length();
  }

  private void resetFull() {
    if (full) {
      full = false;
      problem = "";
      LOG.info("The logs of [{}] are stored again: the disk has space", service);
    }
  }

  private void reportFull(String reason) {
    if (!full) {
      full = true;
      LOG.error("The logs of [{}] cannot be stored: {}", service, reason);
    }
    problem = "the logs of %s cannot be stored: %s".formatted(service, reason);
    completeSyncs(
        Long.MAX_VALUE, Optional.of(new RuntimeFailure.Unavailable(problem, RETRY_INTERVAL)));
  }

  @Override
  public void onFailure(Throwable broken) {
    String reason =
        broken instanceof IOException ofDisk ? journal.reasonOf(ofDisk) : broken.toString();
    LOG.error(
        "The logs of [{}] are no longer stored: {}; then restart this node",
        service,
        reason,
        broken);
    problem =
        "the logs of %s are no longer stored: %s; then restart this node"
            .formatted(service, reason);
    failure = new RuntimeFailure.Indeterminate(problem);
    batch.clear();
  }

  /** Completes the requests that wait for no later operation than this one. */
  private void completeSyncs(long operation, Optional<RuntimeFailure> result) {
    for (SyncRequest next; (next = syncs.peek()) != null && next.operation() <= operation; ) {
      syncs.remove();
      try {
        next.then().accept(result);
      } catch (RuntimeException | Error wrong) {
        LOG.error("A callback of the logs of [{}] failed", service, wrong);
        loop.reportIfFatal(wrong);
      }
    }
  }

  /** Returns the reason why operations cannot be written now, if there is one. */
  Optional<String> problem() {
    return Optional.of(problem).filter(each -> !each.isEmpty());
  }

  /** Writes the pending operations, ignores later ones and releases the disk. Blocks for 10 s. */
  @Override
  public void close() {
    loop.close();
  }
}
