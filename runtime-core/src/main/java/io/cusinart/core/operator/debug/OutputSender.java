package io.cusinart.core.operator.debug;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.services.PeerClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the output of one program's tasks from a worker to that program, one message at a time.
 * Lines beyond a token bucket or beyond the buffer are counted as dropped. Thread-safe.
 *
 * <p>Lines wait for the flush before a result, or for a short delay. If a task sent them itself,
 * that would count as its run time, and keep the batches of its job small.
 */
final class OutputSender implements TaskScope.Output {
  static final int LINES_PER_SECOND = 200;
  static final int BURST_LINES = 10_000;

  /** The time after which lines and counts are sent without a flush. */
  static final Duration DELAY = Duration.ofMillis(20);

  private static final int MAX_BUFFERED_CHARS = 1 << 19;

  /** So much text is sent at once and makes a flush block, to keep room in the buffer. */
  private static final int SEND_AT_CHARS = MAX_BUFFERED_CHARS / 16;

  private static final long NANOS_PER_LINE = 1_000_000_000L / LINES_PER_SECOND;
  private static final long MAX_FLUSH_NANOS = 1_000_000_000;

  private final Function<OutputMessage, CompletionStage<?>> program;
  private final LongSupplier clock;
  private final Executor delayed;

  // Guarded by this object.
  private final List<OutputMessage.Line> lines = new ArrayList<>();
  private int bufferedChars;
  private long dropped;
  private long undelivered;

  /** The time at which the token bucket was or will be empty. */
  private long emptyNanos;

  private long sentNanos;
  private boolean sendRequested;
  private boolean timerRunning;
  private boolean failing;
  private CompletableFuture<Boolean> inFlight = CompletableFuture.completedFuture(true);
  private CompletableFuture<Boolean> next = new CompletableFuture<>();

  /** Creates a sender whose executor runs each action after {@link #DELAY}. */
  OutputSender(
      Function<OutputMessage, CompletionStage<?>> program, LongSupplier clock, Executor delayed) {
    this.program = program;
    this.clock = clock;
    this.delayed = delayed;
    this.emptyNanos = clock.getAsLong() - BURST_LINES * NANOS_PER_LINE;
  }

  @Override
  public synchronized void print(boolean error, String line) {
    if (!timerRunning) {
      delayed.execute(this::onTimer);
      timerRunning = true;
    }
    long credit = Math.min(clock.getAsLong() - emptyNanos, BURST_LINES * NANOS_PER_LINE);
    if (credit < NANOS_PER_LINE
        || bufferedChars > MAX_BUFFERED_CHARS
        || lines.size() >= BURST_LINES) {
      dropped++;
      undelivered += credit < NANOS_PER_LINE ? 0 : 1;
      return;
    }
    emptyNanos = clock.getAsLong() - credit + NANOS_PER_LINE;
    lines.add(new OutputMessage.Line(error, line));
    bufferedChars += line.length();
    if (isCrowded()) {
      var _ = sendAll();
    }
  }

  private synchronized void onTimer() {
    timerRunning = false;
    var _ = sendAll();
  }

  @Override
  public CompletableFuture<Void> flush() {
    CompletableFuture<Boolean> printed = requestFlush();
    if (printed.isDone()) {
      return CompletableFuture.completedFuture(null);
    }
    // The replies that wait for this stage must not be sent under the lock of this object.
    CompletableFuture<Void> released =
        printed
            .completeOnTimeout(false, MAX_FLUSH_NANOS, TimeUnit.NANOSECONDS)
            .thenAcceptAsync(_ -> {}, Thread::startVirtualThread);
    if (isCrowded()) {
      try {
        Stages.join(released);
      } catch (CancellationException _) {
        // The task was interrupted. Its lines are still sent.
      }
    }
    return released;
  }

  private synchronized boolean isCrowded() {
    return bufferedChars >= SEND_AT_CHARS;
  }

  /**
   * Returns the stage to wait for. Results wait neither for the count of dropped lines, nor for a
   * program that is slow to print.
   */
  private synchronized CompletableFuture<Boolean> requestFlush() {
    CompletableFuture<Boolean> printed = lines.isEmpty() ? inFlight.copy() : sendAll();
    boolean slow = failing || clock.getAsLong() - sentNanos > MAX_FLUSH_NANOS;
    return slow ? CompletableFuture.completedFuture(false) : printed;
  }

  /** Sends the lines and counts so far. The result completes when the program has replied. */
  synchronized CompletableFuture<Boolean> sendAll() {
    sendRequested = !lines.isEmpty() || dropped > 0;
    CompletableFuture<Boolean> printed = sendRequested ? next : inFlight;
    sendIfIdle();
    return printed.copy();
  }

  private void sendIfIdle() {
    if (!inFlight.isDone() || !sendRequested) {
      return;
    }
    var message = new OutputMessage(List.copyOf(lines), dropped, undelivered);
    lines.clear();
    bufferedChars = 0;
    dropped = 0;
    undelivered = 0;
    sendRequested = false;
    inFlight = next;
    next = new CompletableFuture<>();
    sentNanos = clock.getAsLong();
    var _ = program.apply(message).whenComplete((_, failure) -> onReply(message, failure));
  }

  private synchronized void onReply(OutputMessage message, @Nullable Throwable failure) {
    failing = failure != null;
    if (failure != null && PeerClient.causeOf(failure) instanceof RuntimeFailure.Unavailable) {
      dropped += message.dropped() + message.lines().size();
      undelivered += message.undelivered() + message.lines().size();
    }
    inFlight.complete(true);
    sendIfIdle();
  }
}
