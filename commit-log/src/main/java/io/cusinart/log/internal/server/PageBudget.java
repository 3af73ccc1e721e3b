package io.cusinart.log.internal.server;

import io.cusinart.core.services.Registration;
import io.cusinart.http.internal.BufferLease;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.http.internal.HttpClients;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.segment.RecordPage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Limits the readers of a server, and the memory of their pages. Thread-safe.
 *
 * <p>A reader that waits for records reserves nothing, and a page has at least one record of any
 * size. So a page is counted when it arrives. If the budget has no room, the page is dropped, and
 * read again once its memory is reserved.
 */
final class PageBudget {

  /** Leaves a part of the port's requests to producers. */
  private static final int MAX_READERS = Math.min(10_000, HttpClients.maxRequests() / 6 * 5);

  private static final int MIN_PAGE_BYTES = 4 * 1_024;

  /** The memory of a record beside its bytes, while it is decoded and written. */
  private static final int RECORD_BYTES = 256;

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

  private final ClientPort port;
  private final AtomicInteger readers;
  private final Optional<BufferLease> lease;
  private final AtomicLong reservedBytes = new AtomicLong();
  private final AtomicLong missingBytes = new AtomicLong();

  /** Creates the budget of a server. Its own pages are for commands, whose port counts them. */
  PageBudget(ClientPort port) {
    this(port, new AtomicInteger(), Optional.empty());
  }

  private PageBudget(ClientPort port, AtomicInteger readers, Optional<BufferLease> lease) {
    this.port = port;
    this.readers = readers;
    this.lease = lease;
  }

  /** Returns the budget for one request, which counts one page at a time in its lease. */
  PageBudget of(BufferLease request) {
    return new PageBudget(port, readers, Optional.of(request));
  }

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
    long share = (long) (port.limitBytes() * (0.75 - port.load()) / 6);
    return Math.clamp(share / Math.max(1, readers.get()), MIN_PAGE_BYTES, LogCursor.MAX_PAGE_BYTES);
  }

  /** Reads one page of the size that is allowed now. It counts until {@link #release}. */
  CompletionStage<RecordPage> read(IntFunction<CompletionStage<RecordPage>> reading) {
    Registration reader = add();
    return reading.apply(pageBytes()).whenComplete((_, _) -> reader.close()).thenApply(this::count);
  }

  /** Counts a page until {@link #release}, or fails if there is no room or no client for it. */
  RecordPage count(RecordPage page) {
    if (lease.filter(BufferLease::isClosed).isPresent()) {
      // The memory that was reserved for the page now belongs to other requests.
      throw Code.UNAVAILABLE.failure("the client has disconnected");
    }
    long bytes = 2L * page.bytes().length + (long) RECORD_BYTES * page.count();
    long more = bytes - reservedBytes.get();
    if (page.count() > 0 && more > 0 && lease.isPresent()) {
      if (!lease.get().tryAdd(more)) {
        missingBytes.set(more);
        throw noMemory();
      }
      reservedBytes.set(bytes);
    }
    return page;
  }

  /** Stops counting the page, because the reply that was made of it is counted instead. */
  void release() {
    lease.ifPresent(each -> each.add(-reservedBytes.getAndSet(0)));
  }

  /** Runs a read, and runs it again after a wait if its page found no room. */
  <T> CompletionStage<T> withRetry(Supplier<CompletionStage<T>> read) {
    return read.get()
        .exceptionallyCompose(failed ->
            missingBytes.get() == 0
                ? CompletableFuture.failedStage(failed)
                : reserveMissing().thenCompose(_ -> read.get()));
  }

  private CompletionStage<Void> reserveMissing() {
    long bytes = missingBytes.getAndSet(0);
    return lease
        .orElseThrow()
        .acquire(bytes, MEMORY_TIMEOUT)
        .thenAccept(granted -> {
          if (!granted) {
            throw noMemory();
          }
          reservedBytes.addAndGet(bytes);
        });
  }

  LogFailure noMemory() {
    return Code.UNAVAILABLE.failure(
        "requests and replies take %d MiB, the limit of this node; try again",
        port.limitBytes() >> 20);
  }
}
