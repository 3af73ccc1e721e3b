package io.cusinart.core.execution;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import io.cusinart.core.services.Registration;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt on this node, from the queue to its last reply. Thread-safe.
 *
 * <p>Everything that may run a user's code happens on the thread of the worker pool; see {@link
 * AttemptBody}. The user's code sees the attempt as its {@link TaskContext}.
 */
final class TaskAttempt implements Runnable, TaskContext, QueuedAttempt, CallingBody {

  /** A listener that is called when an attempt has ended, before its last reply is sent. */
  interface EndListener {
    /** The attempt of this task has ended; {@code ranNanos} is 0 if it never started. */
    void onEnd(Request.RunTask task, long ranNanos);
  }

  private static final int MAX_NOTE_CHARS = 200;

  private enum Phase {
    QUEUED,
    RUNNING,
    /** The last reply was sent, but the body still runs. */
    ABANDONED,
    ENDED
  }

  private final Request.RunTask task;
  final AttemptReplies replies;
  private final AttemptContext context;
  private final EndListener listener;
  private final AttemptBody body;
  private final ChildTasks children = new ChildTasks();
  private final CleanupAllowance cleanup = new CleanupAllowance();
  private final AttemptClock clock;

  private Phase phase = Phase.QUEUED;
  private @Nullable Thread thread;
  private volatile boolean cancelled;
  private volatile boolean fetching;
  private volatile boolean waiting;
  volatile boolean timedOut;
  private long interruptedNanos;
  private @Nullable BatchCursor cursor;
  private List<Process> processes = List.of();
  private volatile @Nullable BodySlot slot;
  volatile @Nullable PipelinedBatch pipeline;

  TaskAttempt(
      Request.RunTask task, ReplySender replies, AttemptContext context, EndListener listener) {
    this.task = task;
    this.context = context;
    this.listener = listener;
    this.body = new AttemptBody(this, context);
    this.replies = new AttemptReplies(body, replies);
    this.clock = new AttemptClock(task, context.cpuClock(), System.nanoTime());
  }

  /** Runs the attempt on the calling thread, which holds this slot. */
  void runIn(BodySlot newSlot) {
    slot = newSlot;
    BodyThreads.mark(this);
    try {
      run();
    } finally {
      BodyThreads.mark(null);
    }
  }

  @Override
  public void run() {
    long now = System.nanoTime();
    if (isOverdue(now)) {
      cancel();
    }
    if (!markStarted(now)) {
      return;
    }
    if (attempt() > 1 && Suspected.in(task.originOrNone().headers()) == null) {
      // An earlier attempt of this task was lost, perhaps because its body has ended the process.
      // In case this happens again, the submitter must know that this attempt has started.
      replies.reportStart(new Reply.Reported(task.key(), 0, ""));
    }
    clock.startCpuTime();
    Reply reply = body.run();
    context.heap().onEnded(task.key());
    if (markEnded()) {
      listener.onEnd(task, reply instanceof Reply.Recalled ? 0 : heldNanos());
      replies.sendLast(context.load().addTo(reply));
      AttemptFailures.recordEnd(this, reply);
    }
  }

  private synchronized boolean markStarted(long nowNanos) {
    if (phase != Phase.QUEUED) {
      return false;
    }
    phase = Phase.RUNNING;
    clock.start(nowNanos);
    thread = Thread.currentThread();
    return true;
  }

  /** Marks the attempt as ended. Returns false if its last reply was sent already. */
  private synchronized boolean markEnded() {
    children.detachAll();
    boolean unanswered = phase == Phase.RUNNING;
    phase = Phase.ENDED;
    thread = null;
    // Clears the interrupt status, because an interrupt of this body must not reach the next one.
    Thread.interrupted();
    return unanswered;
  }

  /** Returns the services of the node. */
  AttemptContext context() {
    return context;
  }

  /** Sends a reply, unless the last one was sent already. */
  void tell(Reply reply) {
    synchronized (this) {
      if (phase != Phase.RUNNING) {
        return;
      }
    }
    replies.send(reply);
  }

  @Override
  public Request.RunTask task() {
    return task;
  }

  /**
   * Ends the attempt if it waits, or interrupts its body. Returns true if the body has not started
   * and never will.
   */
  boolean cancel() {
    boolean neverStarted;
    List<Runnable> childCancels;
    synchronized (this) {
      if (phase == Phase.ENDED || cancelled) {
        return false;
      }
      cancelled = true;
      // This must precede the interrupt: if the body ended first, its tasks would be detached and
      // would continue.
      childCancels = children.cancelAll();
      neverStarted = phase == Phase.QUEUED;
      if (neverStarted) {
        phase = Phase.ENDED;
      } else if (thread != null) {
        interruptedNanos = System.nanoTime();
        body.onInterrupt();
        thread.interrupt();
      }
    }
    childCancels.forEach(Runnable::run);
    if (neverStarted) {
      listener.onEnd(task, 0);
      replies.sendLast(new Reply.GivenUp(task.key(), false));
    }
    return neverStarted;
  }

  /**
   * Returns to the submitter whatever has not started. Returns true if that is the whole attempt.
   */
  boolean recall() {
    boolean queued = endIfQueued(new Reply.Recalled(task.key(), 0));
    if (!queued) {
      cursor().truncate(kept -> tell(new Reply.Recalled(task.key(), kept)));
    }
    return queued;
  }

  /** Ends the attempt with this reply. Returns false if it has left the queue already. */
  boolean endIfQueued(Reply last) {
    synchronized (this) {
      if (phase != Phase.QUEUED) {
        return false;
      }
      phase = Phase.ENDED;
    }
    listener.onEnd(task, 0);
    replies.sendLast(last);
    return true;
  }

  /** Returns the cursor over the elements, which is created on demand since few tasks need one. */
  synchronized BatchCursor cursor() {
    if (cursor == null) {
      cursor = new BatchCursor(task.count());
    }
    return cursor;
  }

  /** Returns the thread that runs the attempt, or null if it is not running. */
  synchronized @Nullable Thread thread() {
    return thread;
  }

  /**
   * Tests if an exception is not the task's own failure, because the task was cancelled, or another
   * task has filled the heap or was cancelled in a static initializer.
   */
  boolean isGivenUpBy(Throwable thrown) {
    return cancelled
        || body.isCausedByInterrupt(thrown)
        || (thrown instanceof OutOfMemoryError
            && context.heap().blamesAnother(task.key(), startedNanos(), System.nanoTime()));
  }

  /**
   * Fails the attempt if its body has called {@code System.exit}, which never returns. Returns the
   * call, if there is one.
   */
  Optional<SystemExitCall> failIfExiting() {
    Thread running;
    synchronized (this) {
      running = thread;
    }
    Optional<SystemExitCall> call =
        running == null ? Optional.empty() : SystemExitCall.in(running.getStackTrace(), id());
    if (call.isPresent()) {
      synchronized (this) {
        phase = Phase.ENDED;
      }
      listener.onEnd(task, System.nanoTime() - startedNanos());
      endWithoutBody(new Reply.Unusable(task.key(), SystemExitCall.message()));
    }
    return call;
  }

  /** Returns a summary for operators. */
  synchronized RunningTaskSummary summarize(long nowNanos) {
    return new RunningTaskSummary(
        id().toString(),
        attempt(),
        phase == Phase.QUEUED ? "waiting" : "running",
        task.blocking() ? "blocking" : "cpu",
        clock.ageNanos(nowNanos) / 1_000_000,
        task.count());
  }

  /** Tests if the body still runs this long after it was interrupted or has tried to exit. */
  synchronized boolean ignoresCancellation(long nowNanos, long graceNanos) {
    return phase == Phase.RUNNING
        && (cancelled
            ? nowNanos - interruptedNanos >= graceNanos
            : body.ignoresExit(nowNanos, graceNanos));
  }

  /**
   * Sends the last reply on behalf of a body that does not end, and drops its later ones. Returns
   * false if the last reply was sent already.
   */
  boolean abandon() {
    long ranNanos;
    synchronized (this) {
      if (phase != Phase.RUNNING) {
        return false;
      }
      phase = Phase.ABANDONED;
      ranNanos = heldNanos();
    }
    Optional<Reply> exit = body.replyToIgnoredExit();
    // A body that has tried to exit was not cancelled yet, and must start no further elements.
    cancel();
    listener.onEnd(task, ranNanos);
    endWithoutBody(exit.orElseGet(() -> new Reply.GivenUp(task.key(), true)));
    return true;
  }

  private void endWithoutBody(Reply last) {
    replies.sendLast(last);
    AttemptFailures.recordEndLater(this, last);
  }

  long startedNanos() {
    return clock.startedNanos();
  }

  /** Tests if the attempt has left the queue. */
  synchronized boolean hasStarted() {
    return phase != Phase.QUEUED;
  }

  /** Tests if the last reply was sent while the body still runs. */
  synchronized boolean isAbandoned() {
    return phase == Phase.ABANDONED;
  }

  /** Returns the class name of the computation. */
  String computationName() {
    return body.computationName();
  }

  /** Tests if the deadline has passed. */
  boolean isOverdue(long nowNanos) {
    return clock.isOverdue(nowNanos);
  }

  /** Returns the durations of the running attempt up to now. */
  Timing timing() {
    return clock.timing(waitedNanos(), System.nanoTime());
  }

  /** Returns how long the attempt has held a slot, which is its cost to others; at least 1. */
  private long heldNanos() {
    return Math.max(1, System.nanoTime() - startedNanos() - waitedNanos());
  }

  private long waitedNanos() {
    BodySlot held = slot;
    return held == null ? 0 : held.waitedNanos();
  }

  @Override
  public TaskId id() {
    return task.key().task();
  }

  @Override
  public int attempt() {
    return task.key().number();
  }

  @Override
  public NodeId node() {
    return context.node();
  }

  @Override
  public Instant deadline() {
    return clock.deadline();
  }

  @Override
  public boolean cancelled() {
    if (cancelled && runsOnCurrentThread()) {
      cleanup.onNoticed();
    }
    return cancelled;
  }

  @Override
  public boolean takeCancellation(boolean underWay, boolean stalled) {
    return cancelled && cleanup.endsCall(underWay, stalled, System.nanoTime());
  }

  @Override
  public void progress(double fraction, String note) {
    synchronized (this) {
      if (phase != Phase.RUNNING || !clock.claimProgressReport(System.nanoTime())) {
        return;
      }
    }
    String text = ThrowableFormatter.cut(note, MAX_NOTE_CHARS);
    double bounded = Math.clamp(fraction, 0, 1);
    replies.send(new Reply.Reported(task.key(), bounded, text));
  }

  @Override
  public ExecutionEngine engine() {
    return new BodyEngine(context.services().engine().get(), this);
  }

  @Override
  public <T> T service(Class<T> type) {
    return type.cast(body.service(type));
  }

  AttemptBody body() {
    return body;
  }

  @Override
  public Origin originOfChildren() {
    return body.originOfChildren();
  }

  @Override
  public void setResultKey(@Nullable String key) {
    body.setResultKey(key);
  }

  @Override
  public TaskScope.@Nullable Build build() {
    return body.build();
  }

  @Override
  public void write(boolean error, Charset charset, byte[] bytes, int offset, int length) {
    body.linesOf(error, charset).ifPresent(lines -> lines.write(bytes, offset, length));
  }

  @Override
  public int depth() {
    return task.depth();
  }

  @Override
  public void addTask(Object child, Runnable cancel) {
    children.add(child, cancel);
  }

  @Override
  public void removeTask(Object child) {
    children.remove(child);
  }

  @Override
  public boolean timedOut() {
    return timedOut;
  }

  @Override
  public int tasksOut() {
    return children.size();
  }

  @Override
  public void releaseSlot() {
    BodySlot held = slot;
    if (held != null && runsOnCurrentThread()) {
      waiting = true;
      held.release();
    }
  }

  @Override
  public void reclaimSlot() {
    BodySlot released = slot;
    if (released != null && runsOnCurrentThread()) {
      waiting = false;
      released.reclaim();
    }
  }

  @Override
  public boolean isWaiting() {
    return waiting || tasksOut() > 0;
  }

  @Override
  public void setFetching(boolean newFetching) {
    fetching = newFetching;
  }

  @Override
  public synchronized void addProcess(Process child) {
    processes =
        Stream.concat(processes.stream().filter(Process::isAlive), Stream.of(child)).toList();
  }

  /** Returns the child processes of the body, some of which may have ended. */
  synchronized List<Process> processes() {
    return processes;
  }

  @Override
  public Registration onEnd(Runnable action) {
    return body.onEnd(action);
  }

  /** Starts the run time again, so that it does not include the fetching of inputs. */
  void restartClock() {
    clock.start(System.nanoTime());
    clock.startCpuTime();
  }

  boolean isFetching() {
    return fetching;
  }

  private synchronized boolean runsOnCurrentThread() {
    return Thread.currentThread().equals(thread);
  }
}
