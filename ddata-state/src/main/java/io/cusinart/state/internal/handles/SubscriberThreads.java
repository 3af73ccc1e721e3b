package io.cusinart.state.internal.handles;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The threads that read values for a node's subscribers, and call them. Thread-safe.
 *
 * <p>They are platform threads, because virtual threads are not preempted, and also run replication
 * and health checks. The pool doubles while work waits, so a subscriber that blocks or loops does
 * not stop the others. Idle threads end, so the pool needs no closing.
 *
 * <p>If 256 subscribers block or loop at once, further ones run on virtual threads, and must not
 * compute for long.
 */
public final class SubscriberThreads implements Executor {

  public static final int MAX_THREADS = 256;

  private static final int MIN_THREADS = 2;
  private static final long IDLE_SECONDS = 2;

  /** After this many checks without progress, a full pool passes its queue to virtual threads. */
  private static final int MAX_STALLED_CHECKS = 20;

  /** Not the node's timer, because subscribers are completed after the node has closed. */
  private static final Executor CHECKS =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

  /** Holds at most one action for each subscription. */
  private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();

  private final ThreadPoolExecutor pool =
      new ThreadPoolExecutor(
          MIN_THREADS,
          MAX_THREADS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          queue,
          SubscriberThreads::newThread);
  private final AtomicBoolean checkPlanned = new AtomicBoolean();

  /** Used by one check at a time. */
  private int stalledChecks;

  SubscriberThreads() {
    pool.allowCoreThreadTimeOut(true);
  }

  private static Thread newThread(Runnable work) {
    Thread thread =
        Thread.ofPlatform()
            .name("cusinart-state-subscriber")
            .daemon()
            .inheritInheritableThreadLocals(false)
            .unstarted(work);
    thread.setContextClassLoader(SubscriberThreads.class.getClassLoader());
    return thread;
  }

  @Override
  public void execute(Runnable action) {
    pool.execute(action);
    planCheck();
  }

  private void planCheck() {
    if (!queue.isEmpty() && !checkPlanned.getAndSet(true)) {
      long completed = pool.getCompletedTaskCount();
      int waiting = queue.size();
      CHECKS.execute(() -> checkProgress(pool.getCompletedTaskCount() - completed, waiting));
    }
  }

  private void checkProgress(long completed, int waited) {
    boolean behind = completed < waited && !queue.isEmpty();
    int active = pool.getActiveCount();
    stalledChecks = behind && completed == 0 && active == MAX_THREADS ? stalledChecks + 1 : 0;
    try {
      pool.setCorePoolSize(Math.min(MAX_THREADS, (behind ? 2 * active : active) + MIN_THREADS));
      for (Runnable next; stalledChecks >= MAX_STALLED_CHECKS && (next = queue.poll()) != null; ) {
        Thread.startVirtualThread(next);
      }
    } finally {
      checkPlanned.set(false);
      planCheck();
    }
  }
}
