package io.cusinart.core.actors;

import io.cusinart.core.code.UserFrames;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.mailbox.Dispatcher;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.mailbox.SimulatedTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the handlers of one actor, and measures its backlog. They have a platform thread of their
 * own, because a handler that computes would keep a carrier from the virtual threads of other
 * services. Thread-safe.
 */
final class ActorMailbox {

  private static final Logger LOG = LoggerFactory.getLogger(ActorMailbox.class);
  private static final Duration BLOCKED_AFTER = Duration.ofSeconds(5);

  /** The time for which an overflow stays visible, since it may be over before the next check. */
  private static final Duration OVERFLOW_SHOWN = Duration.ofSeconds(30);

  /** The approximate heap of a queued entry without its message. */
  private static final int ENTRY_BYTES = 128;

  /** A call of the user's code. */
  interface Handler {
    void run() throws Exception;
  }

  /** The source of an entry. */
  enum Origin {
    /** A timer or a change of the peers, which has no meaning after a stop. */
    RUNTIME,
    /** An action, a message to oneself, or the outcome of a request. */
    OWN,
    /** A message from another peer. */
    PEER
  }

  private record Entry(int bytes, Origin origin, Handler handler) {}

  private record Running(Thread thread, long sinceNanos) {}

  private final String name;
  private final Scheduler scheduler;
  private final long maxBytes;
  private final Runnable onRoom;
  private final ThreadPoolExecutor thread;
  private final Mailbox<Entry> queue;
  private final CompletableFuture<Void> opened = new CompletableFuture<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong bytesFromPeers = new AtomicLong();
  private final AtomicLong unhandled = new AtomicLong();
  private volatile boolean full;
  private volatile long overflowShownUntilNanos;
  private volatile @Nullable Running running;

  /**
   * Creates a mailbox that only queues until it is opened.
   *
   * @param onRoom called when a full mailbox has room again
   */
  ActorMailbox(String name, Scheduler scheduler, long maxBytes, Runnable onRoom) {
    this.name = name;
    this.scheduler = scheduler;
    this.maxBytes = maxBytes;
    this.onRoom = onRoom;
    this.overflowShownUntilNanos = scheduler.nanoTime();
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("cusinart-actor-" + name).factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    var driver = new Driver();
    this.queue = Mailbox.start(name, driver, _ -> driver);
  }

  /** Starts to run handlers, with the context class loader of the caller. */
  void open() {
    opened.complete(null);
  }

  /** Interrupts the running handler, and runs no further ones. */
  void close() {
    thread.shutdownNow();
  }

  /**
   * Runs an action after the handlers that are queued now, and then completes the future. Does so
   * at once if there are none, or if they wait behind a blocked one.
   */
  CompletableFuture<Void> afterQueued(Runnable action) {
    var done = new CompletableFuture<Void>();
    Runnable finish =
        () -> {
          action.run();
          done.complete(null);
        };
    if (isClosed() || bytes.get() == 0 || isBlocked(running, scheduler.nanoTime())) {
      finish.run();
    } else {
      add(finish::run);
    }
    return done;
  }

  /** Returns the number of messages, replies and actions that were added and not handled. */
  long unhandled() {
    return unhandled.get();
  }

  private static boolean isBlocked(@Nullable Running handler, long nowNanos) {
    return handler != null && nowNanos - handler.sinceNanos() > BLOCKED_AFTER.toNanos();
  }

  private boolean isClosed() {
    return thread.isShutdown();
  }

  /** Returns whether a message may be added. A full mailbox stays so until it is half empty. */
  boolean hasRoom() {
    boolean room = bytes.get() < (full ? maxBytes / 2 : maxBytes);
    if (full == room) {
      full = !room;
    }
    if (!room) {
      overflowShownUntilNanos = scheduler.nanoTime() + OVERFLOW_SHOWN.toNanos();
    }
    return room;
  }

  /** The actor's own messages have a reserve, so that a peer's flood cannot fail its handlers. */
  boolean hasRoomForOwnMessage() {
    return !isClosed() && (hasRoom() || bytesAgainstReserves() < maxBytes * 3 / 2);
  }

  /** Actions have a larger reserve, so that no flood of messages costs the actor its callbacks. */
  boolean hasRoomForAction() {
    return !isClosed() && (hasRoom() || bytesAgainstReserves() < maxBytes * 2);
  }

  /** Leaves out what peers have sent beyond the limit, with the credit that they still had. */
  private long bytesAgainstReserves() {
    return bytes.get() - Math.max(0, bytesFromPeers.get() - maxBytes);
  }

  /** Adds a handler of {@link Origin#RUNTIME} regardless of the limit. */
  void add(Handler handler) {
    add(Origin.RUNTIME, 0, handler);
  }

  /** Adds a handler regardless of the limit. */
  void add(Origin origin, int messageBytes, Handler handler) {
    if (origin != Origin.RUNTIME) {
      unhandled.incrementAndGet();
    }
    if (!isClosed()) {
      var entry = new Entry(ENTRY_BYTES + messageBytes, origin, handler);
      count(entry, 1);
      queue.tell(entry);
    }
  }

  private void count(Entry entry, long sign) {
    bytes.addAndGet(sign * entry.bytes());
    if (entry.origin() == Origin.PEER) {
      bytesFromPeers.addAndGet(sign * entry.bytes());
    }
  }

  /** Returns why nothing can be added. */
  String describeRefusal() {
    return isClosed()
        ? "the actor [%s] has stopped with its node".formatted(name)
        : "the mailbox of the actor [%s] has reached its limit of %s MiB; let senders wait for replies"
            .formatted(name, maxBytes >> 20);
  }

  /** Describes a blocked handler and a recent overflow; empty if there is neither. */
  Optional<String> findProblem() {
    var problems = new ArrayList<String>();
    Running current = running;
    long now = scheduler.nanoTime();
    if (current != null && isBlocked(current, now)) {
      problems.add(
          "the actor [%s] has been in one handler for %s s, at %s"
              .formatted(
                  name,
                  TimeUnit.NANOSECONDS.toSeconds(now - current.sinceNanos()),
                  lineOf(current.thread().getStackTrace())));
    }
    if (!hasRoom() || overflowShownUntilNanos - now > 0) {
      problems.add(describeRefusal());
    }
    return problems.stream().reduce((first, second) -> first + "; " + second);
  }

  /** Returns the user's line, without regard to the test that runs a simulation. */
  static String lineOf(StackTraceElement[] stack) {
    return UserFrames.lineOf(
            Arrays.stream(stack)
                .takeWhile(frame -> !frame.getClassName().equals(Driver.class.getName()))
                .toArray(StackTraceElement[]::new))
        .orElse("an unknown line");
  }

  private final class Driver implements Dispatcher, Mailbox.Receiver<Entry> {

    @Override
    public void execute(Runnable batch) {
      var _ =
          opened.thenRun(() -> {
            if (scheduler instanceof SimulatedTime) {
              scheduler.execute(batch);
            } else {
              thread.execute(batch);
            }
          });
    }

    @Override
    public Registration schedule(Duration delay, Runnable action) {
      return scheduler.after(delay, () -> execute(action));
    }

    @Override
    public void onMessage(Entry entry) {
      Thread current = Thread.currentThread();
      running = new Running(current, scheduler.nanoTime());
      try {
        if (!isClosed()) {
          entry.handler().run();
        }
      } catch (OutOfMemoryError fatal) {
        current.getUncaughtExceptionHandler().uncaughtException(current, fatal);
      } catch (Exception | Error failure) { // from the user's code
        if (!isClosed()) {
          LOG.error(
              "The actor [{}] failed at {}, and continues",
              name,
              lineOf(failure.getStackTrace()),
              failure);
        }
      } finally {
        running = null;
        if (entry.origin() != Origin.RUNTIME && !isClosed()) {
          unhandled.decrementAndGet();
        }
        count(entry, -1);
      }
      if (full && hasRoom()) {
        onRoom.run();
      }
    }

    @Override
    public void onStop(boolean restarting) {}
  }
}
