package io.cusinart.core.health;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.ConditionSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's health checks periodically, outside the actor system. Thread-safe; reading the
 * results never blocks.
 *
 * <p>A check that exceeds its timeout counts as an issue, and is not started again before it has
 * completed. A check that hangs therefore occupies one thread at most.
 */
public final class HealthCheckRunner implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HealthCheckRunner.class);

  private static final long STARTING_INTERVAL_MILLIS = 50;

  private static final List<HealthIssue> PENDING =
      List.of(
          HealthIssue.blocks(
              "start", "the first health checks have not completed yet; ask again in a second"));

  /** Receives changes of the node's health issues. */
  @FunctionalInterface
  public interface Listener {

    /**
     * Called with the issues before and after a change. Must not block. Calls come from any thread,
     * but one after the other.
     */
    void changed(List<HealthIssue> before, List<HealthIssue> after);
  }

  private final Supplier<ConditionSettings> settings;
  private final List<CheckState> checks;
  private final LongSupplier nanos;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final ScheduledThreadPoolExecutor executor;
  private List<HealthIssue> last = List.of();

  private HealthCheckRunner(
      Supplier<ConditionSettings> settings, List<HealthCheck> checks, LongSupplier nanos) {
    this.settings = settings;
    this.checks = new CopyOnWriteArrayList<>(checks.stream().map(CheckState::new).toList());
    this.nanos = nanos;
    this.executor =
        new ScheduledThreadPoolExecutor(
            1,
            Thread.ofPlatform().daemon().name("cusinart-conditions").factory(),
            // Drops checks that are requested after close().
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Starts a runner, which runs the checks at the interval of the settings until it is closed. */
  public static HealthCheckRunner start(
      Supplier<ConditionSettings> settings, List<HealthCheck> checks) {
    var runner = new HealthCheckRunner(settings, checks, System::nanoTime);
    runner.executor.execute(runner::runAndReschedule);
    return runner;
  }

  /** Creates a runner without a timer, for tests. */
  static HealthCheckRunner createWithoutTimer(
      Supplier<ConditionSettings> settings, List<HealthCheck> checks, LongSupplier nanos) {
    return new HealthCheckRunner(settings, checks, nanos);
  }

  /** Registers a listener for subsequent changes. */
  public void onChange(Listener listener) {
    listeners.add(listener);
  }

  /**
   * Adds a check and starts it immediately.
   *
   * @return an idempotent action that removes the check and its health issue
   */
  public Runnable add(HealthCheck check) {
    CheckState added = CheckState.added(check);
    checks.add(added);
    start(added);
    repeatWhileStarting(added);
    return () -> {
      if (checks.remove(added)) {
        publish();
      }
    };
  }

  /**
   * Repeats a new check at short intervals, so that the node is ready as soon as its service is.
   */
  private void repeatWhileStarting(CheckState check) {
    var _ =
        executor.schedule(
            () -> {
              if (check.isStarting() && checks.contains(check)) {
                start(check);
                repeatWhileStarting(check);
              }
            },
            STARTING_INTERVAL_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Returns the current issues, in the order of the checks. */
  public List<HealthIssue> reasons() {
    return allCompleted() ? currentIssues() : PENDING;
  }

  /** Returns whether every check, including those that were added later, has run once. */
  public boolean hasAllResults() {
    return checks.stream().allMatch(CheckState::hasResult);
  }

  /** Returns whether the first run of every check has completed or timed out. */
  private boolean allCompleted() {
    long now = nanos.getAsLong();
    return checks.stream().noneMatch(each -> each.isPending(now, settings.get().patience()));
  }

  private List<HealthIssue> currentIssues() {
    long now = nanos.getAsLong();
    return checks.stream()
        .flatMap(each -> each.currentIssue(now, settings.get().patience()).stream())
        .toList();
  }

  /** Runs the checks now instead of at the end of the interval. Does not block. */
  public void runSoon() {
    executor.execute(this::runChecks);
  }

  private void runAndReschedule() {
    try {
      runChecks();
    } finally {
      var _ =
          executor.schedule(
              this::runAndReschedule, settings.get().interval().toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Starts all checks that are not running. */
  void runChecks() {
    publish();
    checks.forEach(this::start);
  }

  private void start(CheckState check) {
    if (check.start(nanos.getAsLong())) {
      var _ = run(check).whenComplete((found, failed) -> onCompleted(check, found, failed));
    }
  }

  private CompletionStage<Optional<HealthIssue>> run(CheckState check) {
    try {
      return check.check().action().run(settings.get());
    } catch (RuntimeException failed) {
      return CompletableFuture.failedStage(failed);
    }
  }

  /**
   * Records the result of a check. A check that failed counts as a warning, because the node's
   * state is unknown.
   */
  private void onCompleted(
      CheckState check, Optional<HealthIssue> found, @Nullable Throwable failed) {
    Throwable cause = causeOf(failed);
    if (check.isNewFailure(cause)) {
      LOG.warn(
          "The health check [{}] failed; it will be repeated, and logged again only if it fails with another exception",
          check.check().name(),
          cause);
    }
    check.recordResult(
        cause == null
            ? found
            : Optional.of(
                HealthIssue.warns(
                    check.check().name(), "the check failed (%s); see the log".formatted(cause))));
    publish();
  }

  private static @Nullable Throwable causeOf(@Nullable Throwable failed) {
    return failed instanceof CompletionException && failed.getCause() != null
        ? failed.getCause()
        : failed;
  }

  private synchronized void publish() {
    List<HealthIssue> now = currentIssues();
    if (allCompleted() && !now.equals(last)) {
      List<HealthIssue> before = last;
      last = now;
      listeners.forEach(each -> each.changed(before, now));
    }
  }

  /** Stops the periodic runs. Checks that hang keep their threads. */
  @Override
  public void close() {
    executor.shutdownNow();
  }
}
