package io.cusinart.state.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The result of a call that waits for the reply of another node. Thread-safe.
 *
 * <p>Replies arrive on an event loop, which must neither decode users' objects nor run their
 * callbacks. A thread that waits for this future therefore completes it itself, which saves waking
 * a third thread.
 *
 * @param <R> the type of the result
 */
public abstract class ReplyFuture<R extends @Nullable Object> extends CompletableFuture<R> {

  /** The thread that waits for the reply. Guarded by this future, like {@link #handedOver}. */
  private @Nullable Thread waiter;

  private boolean handedOver;

  /** Returns the result or throws the failure. Called after the reply has arrived. */
  protected abstract R outcome();

  /** Completes this future, and runs its callbacks on the calling thread. */
  public final void finish() {
    try {
      complete(outcome());
    } catch (RuntimeException | Error failure) { // also from the constructors of users' classes
      completeExceptionally(failure);
    }
  }

  /** Has the waiting thread {@linkplain #finish finish} this future; false if none waits. */
  public final boolean handToWaiter() {
    Thread thread;
    synchronized (this) {
      thread = waiter;
      handedOver = thread != null;
    }
    LockSupport.unpark(thread);
    return thread != null;
  }

  @Override
  public final R get() throws InterruptedException, ExecutionException {
    awaitReply();
    return super.get();
  }

  @Override
  public final R join() {
    awaitReply();
    return super.join();
  }

  private void awaitReply() {
    Thread self = Thread.currentThread();
    // A fork/join pool compensates only for the wait of the superclass.
    if (isDone()
        || self instanceof ForkJoinWorkerThread
        || getNumberOfDependents() > 0
        || !startWaiting(self)) {
      return;
    }
    // Another thread may complete this future, for example by cancelling it.
    var _ = whenComplete((_, _) -> wakeWaiter());
    while (!isHandedOver() && !isDone() && !self.isInterrupted()) {
      LockSupport.park(this);
    }
    if (stopWaiting()) {
      finish();
    }
  }

  private synchronized boolean startWaiting(Thread self) {
    if (waiter != null) {
      return false;
    }
    waiter = self;
    return true;
  }

  private synchronized void wakeWaiter() {
    LockSupport.unpark(waiter);
  }

  private synchronized boolean isHandedOver() {
    return handedOver;
  }

  private synchronized boolean stopWaiting() {
    waiter = null;
    return handedOver;
  }
}
