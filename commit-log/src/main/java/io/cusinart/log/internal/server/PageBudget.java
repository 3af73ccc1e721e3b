package io.cusinart.log.internal.server;

import io.cusinart.core.services.Registration;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.segment.RecordPage;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Shares a part of the heap among the readers of a server, by the size of their pages. Thread-safe.
 */
final class PageBudget {

  private static final int MAX_READERS = 10_000;
  private static final int MIN_PAGE_BYTES = 4 * 1_024;

  private final long totalBytes = Runtime.getRuntime().maxMemory() / 32;
  private final AtomicInteger readers = new AtomicInteger();

  /** Counts a reader until the registration is closed, which must happen once. */
  Registration add() {
    if (readers.incrementAndGet() > MAX_READERS) {
      readers.decrementAndGet();
      throw Code.UNAVAILABLE.failure(
          "this server has %d readers, the limit; use another server", MAX_READERS);
    }
    return readers::decrementAndGet;
  }

  int readers() {
    return readers.get();
  }

  /** Returns the size of the next page of a reader. */
  int pageBytes() {
    return Math.clamp(
        totalBytes / Math.max(1, readers.get()), MIN_PAGE_BYTES, LogCursor.MAX_PAGE_BYTES);
  }

  /** Reads one page of the size that is allowed now. */
  CompletionStage<RecordPage> read(IntFunction<CompletionStage<RecordPage>> reading) {
    Registration reader = add();
    return reading.apply(pageBytes()).whenComplete((_, _) -> reader.close());
  }
}
