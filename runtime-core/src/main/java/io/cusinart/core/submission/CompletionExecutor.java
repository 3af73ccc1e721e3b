package io.cusinart.core.submission;

import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Executor for the completion of tasks: decoding results and running the callbacks that users
 * attach to their stages. Thread-safe.
 *
 * <p>A few virtual threads drain one queue, because a thread per completion costs more than a tiny
 * task. Callbacks may block, so {@link #addThreadsIfStalled}, called every few tens of
 * milliseconds, doubles the number of threads while no completion finishes. It also does so while
 * completions finish so slowly that the head of the queue has waited for {@value
 * #MAX_HEAD_WAIT_MILLIS} ms, but then only up to {@value #MAX_THREADS_WHILE_SLOW} threads, since
 * more do not help if processors are scarce.
 *
 * <p>There are never more threads than unfinished completions: without this limit, a few long
 * computations that use all processors would look like a stall and cause more and more threads.
 */
final class CompletionExecutor implements Executor {

  private static final long MAX_HEAD_WAIT_MILLIS = 100;
  private static final int MAX_THREADS_WHILE_SLOW = 1_024;

  /** Maximum number of threads. Each blocked one keeps its stack of some KiB in memory. */
  private static final int MAX_THREADS = 65_536;

  private final SubmitterEnvironment environment;
  private final int coreThreads;
  private final StateSession session;
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger threads = new AtomicInteger();
  private final AtomicInteger openBatches = new AtomicInteger();
  private final LongAdder submitted = new LongAdder();
  private final LongAdder started = new LongAdder();
  private final LongAdder completed = new LongAdder();

  // Accessed only by the thread that calls addThreadsIfStalled.
  private long completedAtLastCheck;
  private long submittedAtMark;
  private long markNanos;
  private boolean marked;

  /** Creates an executor that uses this many threads as long as none of them blocks. */
  CompletionExecutor(int coreThreads) {
    this(coreThreads, new StateSession(), SystemEnvironment.INSTANCE);
  }

  /** Creates an executor whose completions see the writes that the session had received. */
  CompletionExecutor(int coreThreads, StateSession session, SubmitterEnvironment environment) {
    this.environment = environment;
    this.session = session;
    this.coreThreads = coreThreads;
  }

  @Override
  public void execute(Runnable completion) {
    submitted.increment();
    queue.add(afterWrites(completion));
    if (openBatches.get() == 0) {
      addCoreThread();
    }
  }

  private Runnable afterWrites(Runnable completion) {
    CompletableFuture<Void> visible = session.whenVisible();
    if (visible.isDone()) {
      return completion;
    }
    return () -> {
      visible.join();
      completion.run();
    };
  }

  /**
   * Runs an action that adds many completions, and starts their threads only afterwards. A thread
   * that started earlier would empty the queue faster than it is filled, end, and be started again.
   * The action must not block, because the completions of other callers also wait for it.
   */
  void runBatch(Runnable action) {
    openBatches.incrementAndGet();
    try {
      action.run();
    } finally {
      openBatches.decrementAndGet();
      // The counters are read in this order so that the difference is never too small.
      long taken = started.sum();
      for (long i = Math.min(submitted.sum() - taken, coreThreads); i > 0; i--) {
        addCoreThread();
      }
    }
  }

  private void addCoreThread() {
    int running = threads.get();
    if (running < coreThreads && threads.compareAndSet(running, running + 1)) {
      startThread();
    } else if (running == 0) {
      ensureThread();
    }
  }

  /** Starts a thread if the last one ended just before a completion was added. */
  private void ensureThread() {
    if (!queue.isEmpty() && threads.compareAndSet(0, 1)) {
      startThread();
    }
  }

  private void startThread() {
    environment.startThread(this::drainQueue);
  }

  private void drainQueue() {
    try {
      for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
        started.increment();
        run(next);
      }
    } finally {
      // This also runs if a callback has thrown an exception. The exception ends this thread, and
      // another one replaces it.
      threads.decrementAndGet();
      ensureThread();
    }
  }

  private void run(Runnable completion) {
    try {
      completion.run();
    } finally {
      completed.increment();
    }
  }

  /** Returns the number of threads. */
  int threads() {
    return threads.get();
  }

  /** Returns whether no completion is queued or running. */
  boolean isIdle() {
    return threads.get() == 0 && queue.isEmpty();
  }

  /**
   * Starts more threads if completions are queued and too few of them finish. Must be called by one
   * thread at a time.
   */
  void addThreadsIfStalled(long nowNanos) {
    long now = completed.sum();
    boolean stalled = now == completedAtLastCheck;
    boolean slow = headHasWaited(nowNanos);
    if ((stalled || slow) && !queue.isEmpty()) {
      long most = Math.min(submitted.sum() - now, stalled ? MAX_THREADS : MAX_THREADS_WHILE_SLOW);
      int running = threads.get();
      for (long missing = Math.min(Math.max(1, running), most - running); missing > 0; missing--) {
        threads.incrementAndGet();
        startThread();
      }
    }
    completedAtLastCheck = now;
  }

  /**
   * Returns whether a completion has waited for {@value #MAX_HEAD_WAIT_MILLIS} ms. The method notes
   * the number of submitted completions, and checks after that time whether all have started.
   */
  private boolean headHasWaited(long nowNanos) {
    if (marked && nowNanos - markNanos < MAX_HEAD_WAIT_MILLIS * 1_000_000) {
      return false;
    }
    boolean waited = marked && started.sum() < submittedAtMark;
    marked = true;
    markNanos = nowNanos;
    submittedAtMark = submitted.sum();
    return waited;
  }
}
