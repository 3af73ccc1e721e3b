package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a task, an actor or a program to the stores, until they have succeeded or the
 * writer has looked at their outcomes. A writer that ends reports the first failure among the rest.
 * Thread-safe.
 *
 * <p>No callback is added to a write, because a thread that waits for a stage without callbacks
 * gets its reply faster. Finished writes are removed whenever the list has doubled.
 */
public final class OpenWrites {
  private static final int MIN_SWEEP_SIZE = 16;

  /** A writer that has looked at this many failures knows enough, so later ones are dropped. */
  private static final int MAX_FAILURES = 1_000;

  private static final long POLL_MILLIS = 50;
  private static final Duration ROOM_INTERVAL = Duration.ofMillis(1);

  /** Longer than the calls take to time out, whose end makes room. */
  private static final Duration ROOM_TIMEOUT = Duration.ofMinutes(1);

  /** A write, as its writer holds it. */
  interface Write {
    /** Returns the outcome, without counting that as a look. */
    CompletableFuture<?> outcome();

    /** Tests if the writer has got the outcome, or has arranged to get it. */
    boolean isSeen();

    /** Records that the write has failed, but is no longer in the list. */
    default void onDropped() {}
  }

  private final BooleanSupplier ended;

  // Guarded by this object.
  private List<Write> writes = new ArrayList<>();
  private int sweepSize = MIN_SWEEP_SIZE;

  /** Creates an empty list, with a test of whether its writer has ended. */
  public OpenWrites(BooleanSupplier ended) {
    this.ended = ended;
  }

  /**
   * Returns the writes of the task or actor that runs on the calling thread, or has started it.
   * Returns null if there is none, or if it has ended.
   */
  public static @Nullable OpenWrites ofCaller() {
    Tells tells = TellSenders.ofCaller();
    return tells == null ? null : tells.writes();
  }

  /** Tests if the writer has ended, so that it can no longer report a failure. */
  public boolean hasEnded() {
    return ended.getAsBoolean();
  }

  /**
   * Blocks while a client is close to its limit of open calls, unless the calling thread may be an
   * event loop or run callbacks. The client must leave the rest of its room to such threads. The
   * wait ends early on an interrupt, and the client may then refuse the write.
   */
  public static void awaitRoom(BooleanSupplier crowded) {
    if (!crowded.getAsBoolean() || !mayWait()) {
      return;
    }
    Optional<CallingBody> body = Optional.ofNullable(BodyThreads.caller());
    // Further tasks would only wait for the same room, so the pool must not add threads.
    body.ifPresent(each -> each.setFetching(true));
    var _ = Polling.await(ROOM_TIMEOUT, ROOM_INTERVAL, () -> !crowded.getAsBoolean());
    body.ifPresent(each -> each.setFetching(false));
  }

  /** Event loops, fork/join pools and the virtual threads of callbacks have their own classes. */
  private static boolean mayWait() {
    Thread thread = Thread.currentThread();
    return BodyThreads.isCurrent()
        || (thread.getClass() == Thread.class
            && !thread.getName().startsWith(PoolThreads.PREFIX)
            && (!thread.isDaemon() || TellSenders.ofCaller() != null));
  }

  /** Adds a write, and returns the stage that its writer must get instead. */
  public <T extends @Nullable Object> CompletionStage<T> watch(CompletionStage<T> write) {
    return watch(write, () -> false);
  }

  /** Adds a write whose failure may also reach the writer in another way, which a test tells. */
  public <T extends @Nullable Object> CompletionStage<T> watch(
      CompletionStage<T> write, BooleanSupplier reported) {
    CompletableFuture<T> outcome = write.toCompletableFuture();
    if (hasSucceeded(outcome)) {
      return write;
    }
    var watched = new WriteStage<>(write, outcome, reported);
    add(watched);
    return watched;
  }

  /** Like {@link #watch}, for an API that returns a future. Each dependent counts as a look. */
  public <T extends @Nullable Object> CompletableFuture<T> watchFuture(CompletableFuture<T> write) {
    var watched = new WriteFuture<>(write, ended);
    var _ = write.whenComplete(watched::onOutcome);
    add(watched);
    return watched;
  }

  private static boolean hasSucceeded(CompletableFuture<?> outcome) {
    return outcome.isDone() && !outcome.isCompletedExceptionally();
  }

  private synchronized void add(Write write) {
    if (!writes.isEmpty() && writes.getLast().isSeen()) {
      writes.removeLast();
    } else if (writes.size() >= sweepSize) {
      sweep();
    }
    writes.add(write);
  }

  private synchronized void sweep() {
    var kept = new ArrayList<Write>();
    int failures = 0;
    for (Write each : writes) {
      CompletableFuture<?> outcome = each.outcome();
      if (each.isSeen() || hasSucceeded(outcome)) {
        continue;
      }
      if (!outcome.isDone() || failures++ < MAX_FAILURES) {
        kept.add(each);
      } else {
        each.onDropped();
      }
    }
    writes = kept;
    sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * kept.size());
  }

  private synchronized List<Write> unseen() {
    sweep();
    return List.copyOf(writes);
  }

  /** Tests if a write that nobody has looked at is without a reply. */
  public boolean hasUnanswered() {
    return unseen().stream().anyMatch(OpenWrites::isAwaited);
  }

  private static boolean isAwaited(Write write) {
    return !write.outcome().isDone() && !write.isSeen();
  }

  /**
   * Waits for the writes so far that nobody has looked at, each of which has a timeout.
   *
   * @throws CancellationException if the calling task is cancelled, or another thread interrupted
   */
  void await() {
    List<Write> open = unseen().stream().filter(OpenWrites::isAwaited).toList();
    if (open.isEmpty()) {
      return;
    }
    Optional<CallingBody> body = Optional.ofNullable(BodyThreads.caller());
    body.ifPresent(CallingBody::releaseSlot);
    try {
      // The last write usually ends last, so the thread wakes only once.
      open.reversed().forEach(each -> awaitOutcome(each, body));
    } finally {
      body.ifPresent(CallingBody::reclaimSlot);
    }
  }

  /** A body may return with its interrupt status set, so only its cancellation ends the wait. */
  private static void awaitOutcome(Write write, Optional<CallingBody> body) {
    boolean interrupted = false;
    try {
      while (isAwaited(write)) {
        if (body.map(CallingBody::cancelled).orElse(interrupted)) {
          throw new CancellationException("the wait for writes was cancelled");
        }
        try {
          var _ = write.outcome().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
          interrupted = true;
        } catch (ExecutionException | TimeoutException | CancellationException _) {
          // The failure is taken afterwards.
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Removes all writes, and returns the first failure that nobody has seen. Does not block. */
  public synchronized Optional<RuntimeFailure> takeFailure() {
    List<Write> taken = writes;
    writes = new ArrayList<>();
    return taken.stream()
        .filter(each -> each.outcome().state() == Future.State.FAILED && !each.isSeen())
        .findFirst()
        .map(each -> failureOf(each.outcome().exceptionNow()));
  }

  /** Keeps the kind of the failure, which decides whether the task is tried again. */
  private static RuntimeFailure failureOf(Throwable thrown) {
    String text =
        "a write whose stage was ignored has failed: "
            + (thrown instanceof RuntimeFailure ? thrown.getMessage() : thrown);
    RuntimeFailure failure =
        switch (thrown) {
          case RuntimeFailure.Unavailable now ->
              new RuntimeFailure.Unavailable(text, now.retryAfter());
          case RuntimeFailure.Indeterminate _ -> new RuntimeFailure.Indeterminate(text);
          default -> new RuntimeFailure.Invalid(text);
        };
    // The writer's code has returned, so only the cause may have a frame that is to blame.
    failure.setStackTrace(new StackTraceElement[0]);
    failure.initCause(thrown);
    return failure;
  }
}
