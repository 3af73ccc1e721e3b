package io.cusinart.core.internal.handles;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RunnableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An executor that runs only futures of its own, which a wrapper must therefore create through it.
 * Thread-safe.
 */
public interface FutureFactory extends ExecutorService {

  /** Returns a future to pass to {@link #execute}. */
  <T extends @Nullable Object> RunnableFuture<T> newTaskFor(Callable<T> body);

  /** Returns a future to pass to {@link #execute}, which completes with a given value. */
  <T extends @Nullable Object> RunnableFuture<T> newTaskFor(Runnable body, T value);
}
