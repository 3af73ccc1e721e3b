package io.cusinart.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to a log in order, without gaps or duplicates, and retries while the log is
 * unavailable. Thread-safe; the order is that of each thread. See {@link CommitLog#producer}.
 *
 * <p>After an append has failed, all later ones fail too, and so do {@link #flush} and {@link
 * #close}. A caller that closes the producer therefore need not check each stage. Appends are sent
 * in batches, and block while 8 MiB are in flight on this node.
 */
public final class LogProducer implements AutoCloseable {

  private final CommitLog log;
  private final AppendWindow window;
  private final Duration maxBlock;
  private final IdempotentSender sender;
  private final AtomicLong failedFlushes = new AtomicLong();

  /** The latest append that was queued, which ends after all others. */
  private volatile CompletionStage<Result> last =
      CompletableFuture.completedStage(Result.getDefaultInstance());

  /** The failure of the first append that could not be queued. */
  private volatile @Nullable LogFailure refusal;

  private volatile boolean closed;

  LogProducer(CommitLog log, Duration retryFor) {
    this.log = log;
    this.window = log.logs().window();
    this.maxBlock = retryFor.plus(AppendWindow.TIMEOUT);
    this.sender = new IdempotentSender(log.logs().client(), retryFor);
  }

  /** Appends a record, and returns its offset. Key and value may be null. */
  public CompletionStage<Long> append(byte @Nullable [] key, byte @Nullable [] value) {
    return append(List.of(CommitLogRecord.of(key, value)));
  }

  /** Appends a record of these texts in UTF-8, and returns its offset. The key may be null. */
  public CompletionStage<Long> append(@Nullable String key, String value) {
    return append(List.of(RecordConversion.fromText(key, value)));
  }

  /** Appends up to 4 MiB of records, all or none, and returns the offset of the first. */
  public CompletionStage<Long> append(List<CommitLogRecord> records) {
    LogFailure earlier = refusal;
    try {
      if (closed) {
        throw Code.FAILED_PRECONDITION.failure("the producer is closed; create another one");
      }
      if (earlier != null) {
        throw IdempotentSender.stoppedBy(earlier);
      }
      return watched(log.send(log.requestOf("", 0, records), maxBlock, this::enqueue));
    } catch (LogFailure refused) {
      if (earlier == null) {
        refusal = refused;
      }
      return watched(log.refuse(refused));
    }
  }

  /** A flush that throws reports the failures of all appends before it. */
  private CompletionStage<Long> watched(CompletionStage<Long> append) {
    long before = failedFlushes.get();
    return CommitLog.watched(append, () -> failedFlushes.get() > before);
  }

  private synchronized CompletionStage<Result> enqueue(Operation append) {
    last = window.trackQueued(log.name(), sender.send(append));
    return last;
  }

  /**
   * Waits until all appends so far are in the log. Blocks.
   *
   * @throws RuntimeFailure the failure of the first append that has failed
   */
  public void flush() {
    LogFailure failure = refusal;
    try {
      var _ = Stages.join(last);
    } catch (LogFailure failed) {
      LogFailure first = sender.failure();
      failure = first == null ? failed : first;
    }
    if (failure != null) {
      failedFlushes.incrementAndGet();
      throw failure.toRuntimeFailure();
    }
  }

  /**
   * Refuses further appends, and waits like {@link #flush}. Later calls do nothing.
   *
   * @throws RuntimeFailure if an append has failed
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      flush();
    }
  }
}
