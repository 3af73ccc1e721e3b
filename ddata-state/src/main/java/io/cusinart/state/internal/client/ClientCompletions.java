package io.cusinart.state.internal.client;

import io.cusinart.state.internal.ReplyFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Completes the calls of one reply in their order, on a virtual thread. A callback may block, even
 * for a later call. The remaining callbacks then get a thread each. Thread-safe.
 */
final class ClientCompletions {

  private static final Executor CHECKS =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

  /**
   * The number of checks after which callbacks that compute or wait for a monitor count as blocked
   * too.
   */
  private static final int MAX_CHECKS = 100;

  private final List<? extends ReplyFuture<?>> futures;
  private final Runnable beforeLast;
  private final AtomicInteger next = new AtomicInteger();

  private ClientCompletions(List<? extends ReplyFuture<?>> futures, Runnable beforeLast) {
    this.futures = futures;
    this.beforeLast = beforeLast;
  }

  /**
   * Completes futures whose replies have arrived. Never blocks.
   *
   * @param futures not empty
   * @param beforeLast runs once, before the last future is completed
   */
  static void complete(List<? extends ReplyFuture<?>> futures, Runnable beforeLast) {
    int last = futures.size() - 1;
    int handed = 0;
    while (handed < last && futures.get(handed).handToWaiter()) {
      handed++;
    }
    if (handed < last) {
      var rest = new ClientCompletions(futures.subList(handed, futures.size()), beforeLast);
      rest.checkLater(Thread.startVirtualThread(() -> rest.drain(Runnable::run)), 1);
    } else {
      beforeLast.run();
      if (!futures.getLast().handToWaiter()) {
        Thread.startVirtualThread(futures.getLast()::finish);
      }
    }
  }

  private void drain(Executor callbacks) {
    for (int i; (i = next.getAndIncrement()) < futures.size(); ) {
      if (i == futures.size() - 1) {
        beforeLast.run();
      }
      ReplyFuture<?> future = futures.get(i);
      if (future.getNumberOfDependents() == 0) {
        future.finish();
      } else if (!future.handToWaiter()) {
        callbacks.execute(future::finish);
      }
    }
  }

  private void checkLater(Thread thread, int check) {
    CHECKS.execute(() -> {
      Thread.State state = thread.getState();
      if (state == Thread.State.WAITING
          || state == Thread.State.TIMED_WAITING
          || check == MAX_CHECKS) {
        drain(Thread::startVirtualThread);
      } else if (next.get() < futures.size()) {
        checkLater(thread, check + 1);
      }
    });
  }
}
