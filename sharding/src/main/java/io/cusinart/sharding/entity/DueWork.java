package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.transport.security.RateLimitedLog;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The task of one call of {@code runWhenDue}, and its log. Thread-safe. */
final class DueWork {

  private static final Logger LOG = LoggerFactory.getLogger(DueWork.class);
  private static final long OUTAGE_WARNING_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int MAX_FAILURE_CHARS = 300;

  private final String type;
  private final OptionalInt concurrency;
  private final Duration timeout;
  private final DueTask task;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final RateLimitedLog failures = new RateLimitedLog(LOG);
  private final Set<Class<?>> tracedClasses = ConcurrentHashMap.newKeySet();
  private final Queue<Throwable> unlogged = new ConcurrentLinkedQueue<>();
  private @Nullable Long outageWarningNanos;

  DueWork(String type, OptionalInt concurrency, Duration timeout, DueTask task) {
    if (concurrency.orElse(1) < 1) {
      throw new RuntimeFailure.Invalid(
          "the concurrency of runWhenDue must be at least 1 but is " + concurrency.getAsInt());
    }
    if (!timeout.isPositive()) {
      throw new RuntimeFailure.Invalid(
          "the timeout of runWhenDue must be positive but is " + timeout);
    }
    this.type = type;
    this.concurrency = concurrency;
    this.timeout = timeout;
    this.task = Objects.requireNonNull(task, "task");
  }

  String type() {
    return type;
  }

  /** Returns the most tasks that may run at once; empty if that number is adaptive. */
  OptionalInt concurrency() {
    return concurrency;
  }

  Duration timeout() {
    return timeout;
  }

  /** Returns an attempt that has not started, and that runs with the caller's class loader. */
  FutureTask<Boolean> newFuture(DueEntity entity) {
    return new FutureTask<>(() -> {
      Thread.currentThread().setContextClassLoader(loader);
      task.run(entity);
      return true;
    });
  }

  /**
   * Returns a task's exception as one line. The first of its class is logged with the next warning
   * of a shard, which never comes if the task has failed because the node closes.
   */
  String describe(Throwable thrown) {
    Throwable cause = PeerClient.causeOf(thrown);
    if (tracedClasses.add(cause.getClass())) {
      unlogged.add(thrown);
    }
    return TaskEnd.shorten(cause.toString(), MAX_FAILURE_CHARS);
  }

  void warnOfFailure(String warning) {
    if (isJvmStopping()) {
      return;
    }
    for (Throwable thrown = unlogged.poll(); thrown != null; thrown = unlogged.poll()) {
      LOG.warn("A task for a due entity of [{}] has thrown an exception", type, thrown);
    }
    failures.add("A task is retried while its entity is due: " + warning);
  }

  /** Shutdown hooks cancel computations and close pools while the shards still answer. */
  private static boolean isJvmStopping() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException _) {
      return true;
    }
  }

  synchronized void warnOfOutage(Throwable failure, long nowNanos) {
    if (outageWarningNanos == null || nowNanos - outageWarningNanos >= OUTAGE_WARNING_NANOS) {
      outageWarningNanos = nowNanos;
      LOG.warn(
          "Due entities of [{}] wait for their shard: {}",
          type,
          PeerClient.causeOf(failure).getMessage());
    }
  }
}
