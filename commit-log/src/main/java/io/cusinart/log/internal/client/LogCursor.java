package io.cusinart.log.internal.client;

import static java.util.Objects.requireNonNull;

import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.segment.RecordPage;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A position in a log, from which pages are read one after another. Never blocks; for one read at a
 * time.
 *
 * <p>Records never change, so they come from the nearest replica, which pushes them when they
 * arrive. Only the leader decides that there are none, and which log a name stands for.
 */
public final class LogCursor {

  public static final int MAX_PAGE_RECORDS = 100_000;
  public static final int MAX_PAGE_BYTES = 1 << 20;

  private static final long MAX_WATCH_NANOS = Duration.ofSeconds(5).toNanos();

  /** Time after which a record that exists but that no replica delivers is unavailable. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

  private static final Duration PAUSE = Duration.ofMillis(20);

  private record Request(
      int max, int maxBytes, long deadlineNanos, CompletableFuture<RecordPage> page) {}

  private final LogClient client;
  private final String log;
  private final boolean fromOldest;
  private volatile OptionalLong number;
  private volatile long offset;
  private volatile @Nullable LogStatus known;
  private volatile boolean delivered;

  LogCursor(LogClient client, String log, OptionalLong number, OptionalLong offset) {
    this.number = number;
    this.client = client;
    this.log = log;
    this.fromOldest = offset.isEmpty();
    this.offset = offset.orElse(0);
  }

  /** Returns the offset of the next record. */
  public long offset() {
    return offset;
  }

  /** Returns the number of the log that this cursor reads, which is known after a read. */
  public OptionalLong number() {
    return number;
  }

  /** Reads at least one record; the end of the log counts as out of range. */
  public CompletionStage<RecordPage> require(int max, int maxBytes) {
    return next(max, maxBytes, Duration.ZERO)
        .thenApply(page -> {
          if (page.count() == 0) {
            throw LogFailure.outOfRange(offset, requireNonNull(known));
          }
          return page;
        });
  }

  /**
   * Reads the next records: at least one, unless the log ends here until the wait is over.
   *
   * @param max larger values than {@link #MAX_PAGE_RECORDS} count as that
   */
  public CompletionStage<RecordPage> next(int max, int maxBytes, Duration wait) {
    var request =
        new Request(
            Math.min(max, MAX_PAGE_RECORDS),
            maxBytes,
            client.scheduler().nanoTime() + wait.toNanos(),
            new CompletableFuture<>());
    LogStatus status = known;
    if (status == null || (wait.isZero() && offset >= status.getNext())) {
      askLeader(request);
    } else {
      askReplica(request, status);
    }
    return request.page;
  }

  private void askLeader(Request request) {
    var _ =
        client
            .describe(log)
            .thenAccept(status -> onStatus(request, status))
            .exceptionally(failed -> {
              request.page.completeExceptionally(LogFailure.of(failed));
              return null;
            });
  }

  private void onStatus(Request request, LogStatus status) {
    // An unused default log changes its number 0 with its first command of version 2.
    LogStatus before = known;
    boolean renumbered = before != null && before.getNumber() == 0 && offset == 0;
    if (number.orElse(status.getNumber()) != status.getNumber() && !renumbered) {
      throw LogFailure.createdAgain(log);
    }
    number = OptionalLong.of(status.getNumber());
    if (fromOldest && !delivered) {
      offset = status.getFirst();
    }
    if (offset < status.getFirst() || offset > status.getNext()) {
      throw LogFailure.outOfRange(offset, status);
    }
    known = status;
    long late = client.scheduler().nanoTime() - request.deadlineNanos;
    if (offset == status.getNext() && late >= 0) {
      request.page.complete(RecordPage.EMPTY);
    } else if (late > TIMEOUT_NANOS) {
      throw Code.UNAVAILABLE.failure("no replica delivers offset %d of [%s] now", offset, log);
    } else {
      askReplica(request, status);
    }
  }

  private void askReplica(Request request, LogStatus status) {
    long left = request.deadlineNanos - client.scheduler().nanoTime();
    long wait = offset < status.getNext() ? MAX_WATCH_NANOS : Math.clamp(left, 0, MAX_WATCH_NANOS);
    Read read =
        Read.newBuilder()
            .setLog(log)
            .setNumber(status.getNumber())
            .setOffset(offset)
            .setMax(request.max)
            .setMaxBytes(request.maxBytes)
            .build();
    var _ =
        client
            .watch(read, Duration.ofNanos(wait))
            .whenComplete((page, failed) -> {
              if (failed == null && page.count() > 0) {
                offset = read.getOffset() + page.count();
                delivered = true;
                request.page.complete(page);
              } else if (failed != null && !LogFailure.of(failed).isTransient()) {
                request.page.completeExceptionally(LogFailure.of(failed));
              } else {
                var _ = client.scheduler().after(PAUSE, () -> askLeader(request));
              }
            });
  }
}
