package io.cusinart.spring.internal;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.internal.handles.FutureFactory;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The executor that beans receive before there is a node. It passes tasks to an executor of the
 * current node, and can be shut down without one. Thread-safe.
 */
final class DeferredExecutor extends AbstractExecutorService {

  private record View(ExecutionEngine engine, FutureFactory executor) {}

  private final Supplier<ExecutionEngine> engines;
  private final Options options;
  private final CountDownLatch shutdown = new CountDownLatch(1);
  private volatile @Nullable View view;

  DeferredExecutor(Supplier<ExecutionEngine> engines, Options options) {
    this.engines = engines;
    this.options = options;
  }

  private FutureFactory current() {
    try {
      ExecutionEngine engine = engines.get();
      View known = view;
      return (known != null && known.engine().equals(engine) ? known : open(engine)).executor();
    } catch (RuntimeFailure refused) {
      throw new RejectedExecutionException(refused.getMessage(), refused);
    }
  }

  private synchronized View open(ExecutionEngine engine) {
    if (isShutdown()) {
      throw new RejectedExecutionException("this executor was shut down");
    }
    View known = view;
    if (known == null || !known.engine().equals(engine)) {
      // The caller may be a task, and an executor that its thread created would end with it.
      var created =
          CompletableFuture.supplyAsync(
              () -> engine.asExecutorService(options), Thread::startVirtualThread);
      known = new View(engine, (FutureFactory) Stages.join(created));
      view = known;
    }
    return known;
  }

  @Override
  protected <T extends @Nullable Object> RunnableFuture<T> newTaskFor(Callable<T> body) {
    return current().newTaskFor(body);
  }

  @Override
  protected <T extends @Nullable Object> RunnableFuture<T> newTaskFor(Runnable body, T value) {
    return current().newTaskFor(body, value);
  }

  @Override
  public void execute(Runnable command) {
    current().execute(command);
  }

  @Override
  public <T extends @Nullable Object> T invokeAny(Collection<? extends Callable<T>> bodies)
      throws InterruptedException, ExecutionException {
    return current().invokeAny(bodies);
  }

  @Override
  public <T extends @Nullable Object> T invokeAny(
      Collection<? extends Callable<T>> bodies, long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return current().invokeAny(bodies, timeout, unit);
  }

  @Override
  public synchronized void shutdown() {
    if (view != null) {
      view.executor().shutdown();
    }
    shutdown.countDown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return view == null ? List.of() : view.executor().shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return shutdown.getCount() == 0;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown() && (view == null || view.executor().isTerminated());
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    long deadline = System.nanoTime() + unit.toNanos(timeout);
    return shutdown.await(timeout, unit)
        && (view == null
            || view.executor()
                .awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
  }
}
