package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.security.RateLimitedLog;
import io.cusinart.core.services.PeerClient;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The task of one call of {@code runWhenDue}, and the log that its pollers share. Thread-safe. */
final class DueWork {

  private static final Logger LOG = LoggerFactory.getLogger(DueWork.class);
  private static final long OUTAGE_WARNING_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int MAX_FAILURE_CHARS = 300;

  private final String type;
  private final Duration timeout;
  private final DueTask task;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final RateLimitedLog failures = new RateLimitedLog(LOG);
  private final Set<Class<?>> tracedClasses = ConcurrentHashMap.newKeySet();
  private @Nullable Long outageWarningNanos;

  DueWork(String type, Duration timeout, DueTask task) {
    if (!timeout.isPositive()) {
      throw new RuntimeFailure.Invalid(
          "the timeout of runWhenDue must be positive but is " + timeout);
    }
    this.type = type;
    this.timeout = timeout;
    this.task = Objects.requireNonNull(task, "task");
  }

  String type() {
    return type;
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

  /** Returns a task's exception as one line, and logs the stack trace of the first of its class. */
  String describe(Throwable thrown) {
    Throwable cause = PeerClient.causeOf(thrown);
    if (tracedClasses.add(cause.getClass())) {
      LOG.warn("A task for a due entity of [{}] has thrown an exception", type, thrown);
    }
    return TaskEnd.shorten(cause.toString(), MAX_FAILURE_CHARS);
  }

  void warnOfFailure(String warning) {
    failures.add("A task is retried while its entity is due: " + warning);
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
