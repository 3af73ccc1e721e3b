package io.cusinart.core.execution;

import io.cusinart.api.RuntimeFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The tells of one sender to spawned actors, until they have run or their failure is reported. A
 * sender is a task, an actor or a program. Thread-safe.
 *
 * <p>An actor may be waiting for the sender, and then cannot run its tells. A sender for which that
 * is possible does not wait for that actor, and stops waiting for another that is blocked.
 */
public final class Tells {
  private static final long POLL_MILLIS = 50;

  /** With tells to more actors than this, only one further failure is kept. */
  private static final int MAX_RECEIVERS = 10_000;

  /** The actor of a tell. */
  public interface Receiver {
    /** Returns the id of the actor. */
    UUID id();

    /** Returns a text such as {@code the actor Journal on node-1}. */
    String describe();

    /** Tests if a reply is overdue because the actor waits, possibly for the sender. */
    boolean isBlocked();

    /** Has the program print a failure that its code may never see. */
    void warn(RuntimeFailure failure);
  }

  private final boolean ofTask;
  private final boolean ofActor;

  // Guarded by this object.
  private final Map<UUID, Stream> streams = new LinkedHashMap<>();
  private @Nullable RuntimeFailure overflow;

  private volatile boolean empty = true;
  private volatile boolean closed;

  /** The actor for which the sender waits. With several threads, it is that of the latest wait. */
  private volatile @Nullable Receiver awaited;

  /** The writes of the same sender, which end with its tells. Created on demand. */
  private volatile @Nullable OpenWrites writes;

  /** Creates the tells of a sender that may live for long, so that each failure is also printed. */
  public Tells() {
    this(false, false);
  }

  /** Creates the tells of a sender. A task fails with them, so they need no warning. */
  Tells(boolean ofTask, boolean ofActor) {
    this.ofTask = ofTask;
    this.ofActor = ofActor;
  }

  /** Tests if the sender is an actor, or a task below one. */
  boolean mayHoldActor() {
    return ofActor;
  }

  synchronized OpenWrites writes() {
    OpenWrites known = writes;
    if (known == null) {
      known = new OpenWrites(this::isClosed);
      writes = known;
    }
    return known;
  }

  /** Adds a tell, whose outcome must be passed to the result. */
  public synchronized Stream add(Receiver receiver) {
    Stream stream = streams.computeIfAbsent(receiver.id(), _ -> new Stream(receiver));
    stream.sent++;
    empty = false;
    return stream;
  }

  /** Runs an action that may wait until an actor has caught up with its calls. */
  public void waitFor(Receiver receiver, Runnable action) {
    awaited = receiver;
    try {
      action.run();
    } finally {
      awaited = null;
    }
  }

  /** Describes the actor for which the sender waits now, if any. */
  Optional<String> describeAwaited() {
    return Optional.ofNullable(awaited).map(Receiver::describe);
  }

  /** Returns the tells to an actor so far; null if all have run, or were reported. */
  public @Nullable Mark mark(UUID actor) {
    if (empty) {
      return null;
    }
    synchronized (this) {
      Stream stream = streams.get(actor);
      return stream == null ? null : new Mark(stream);
    }
  }

  /** The tells that were made to one actor up to some time. Immutable. */
  public static final class Mark {
    private final Stream stream;
    private final long sent;

    private Mark(Stream stream) {
      this.stream = stream;
      this.sent = stream.sent;
    }
  }

  /** Waits for these tells, and removes the first failure of a tell to their actor. */
  public Optional<RuntimeFailure> takeFailure(Mark mark) {
    await(mark, false);
    synchronized (this) {
      return mark.stream.takeFailure();
    }
  }

  /**
   * Waits for the tells and the ignored writes so far, and removes their failures.
   *
   * @param awaiting the actor that may be waiting for the caller; its tells are left alone
   * @param cautious whether other actors may be waiting for the caller, too
   * @return the first failure
   * @throws CancellationException if the calling task is cancelled, or another thread interrupted
   */
  public Optional<RuntimeFailure> finish(@Nullable UUID awaiting, boolean cautious) {
    for (Mark mark : markAllExcept(awaiting)) {
      await(mark, cautious);
    }
    OpenWrites written = writes;
    if (written == null) {
      return takeFailures();
    }
    written.await();
    return takeFailures().or(written::takeFailure);
  }

  private synchronized List<Mark> markAllExcept(@Nullable UUID actor) {
    return streams.values().stream()
        .filter(each -> !each.receiver.id().equals(actor))
        .map(Mark::new)
        .toList();
  }

  /** Removes all failures, and returns the first. Does not block. */
  public synchronized Optional<RuntimeFailure> takeFailures() {
    List<RuntimeFailure> failures =
        List.copyOf(streams.values()).stream()
            .flatMap(each -> each.takeFailure().stream())
            .toList();
    Optional<RuntimeFailure> last = Optional.ofNullable(overflow);
    overflow = null;
    return failures.stream().findFirst().or(() -> last);
  }

  /** Tests if a tell is unanswered. */
  public synchronized boolean hasUnanswered() {
    return streams.values().stream().anyMatch(each -> each.answered < each.sent);
  }

  private void await(Mark mark, boolean cautious) {
    Stream stream = mark.stream;
    if (stream.isOver(mark.sent, cautious)) {
      return;
    }
    CallingBody body = BodyThreads.caller();
    if (body == null) {
      awaitOver(stream, mark.sent, cautious, null);
      return;
    }
    body.releaseSlot();
    try {
      waitFor(stream.receiver, () -> awaitOver(stream, mark.sent, cautious, body));
    } finally {
      body.reclaimSlot();
    }
  }

  /** A body may return with its interrupt status set, so only its cancellation ends the wait. */
  private synchronized void awaitOver(
      Stream stream, long sent, boolean cautious, @Nullable CallingBody body) {
    boolean interrupted = false;
    try {
      while (!stream.isOver(sent, cautious)) {
        if (body == null ? interrupted : body.cancelled()) {
          throw new CancellationException("the wait for tells was cancelled");
        }
        stream.wakeAt = Math.min(stream.wakeAt, sent);
        try {
          wait(POLL_MILLIS);
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Records that the task has ended, so that later failures are printed. */
  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  /** The tells to one actor, which are answered in their order. Thread-safe. */
  public final class Stream {
    private final Receiver receiver;

    // Guarded by the outer object.
    private long sent;
    private long answered;
    private long wakeAt = Long.MAX_VALUE;
    private @Nullable RuntimeFailure failure;

    private Stream(Receiver receiver) {
      this.receiver = receiver;
    }

    /** Records the outcome of a tell; null if it has run without an exception. */
    public void onAnswered(@Nullable RuntimeFailure failed) {
      if (failed != null && (closed || !ofTask)) {
        receiver.warn(failed);
      }
      synchronized (Tells.this) {
        if (failed != null && failure == null) {
          if (streams.size() <= MAX_RECEIVERS) {
            failure = failed;
          } else if (overflow == null) {
            overflow = failed;
          }
        }
        if (++answered >= wakeAt) {
          wakeAt = Long.MAX_VALUE;
          Tells.this.notifyAll();
        }
        removeIfDone();
      }
    }

    private boolean isOver(long count, boolean cautious) {
      synchronized (Tells.this) {
        return answered >= count || (cautious && receiver.isBlocked());
      }
    }

    private Optional<RuntimeFailure> takeFailure() {
      Optional<RuntimeFailure> taken = Optional.ofNullable(failure);
      failure = null;
      removeIfDone();
      return taken;
    }

    private void removeIfDone() {
      if (answered == sent && failure == null) {
        streams.remove(receiver.id(), this);
        empty = streams.isEmpty();
      }
    }
  }
}
