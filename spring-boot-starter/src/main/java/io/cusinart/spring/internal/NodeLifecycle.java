package io.cusinart.spring.internal;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Runs a node while the application context runs. Each start creates a new node. Thread-safe.
 *
 * <p>The node starts after all singletons have been created, and before the web server, listeners
 * and schedulers. It stops after those, and before any bean is destroyed.
 */
final class NodeLifecycle implements SmartLifecycle {

  private static final int PHASE = Integer.MAX_VALUE / 4;
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

  private static final String NOT_RUNNING =
      "the application's node is not running: it starts after all beans have been created, and stops"
          + " before they are destroyed; use the engine or the state later, such as in an ApplicationRunner";

  private final Supplier<NodeLauncher> launchers;
  private final ApplicationEventPublisher events;

  /** Held while the node starts or stops. */
  private final ReentrantLock transition = new ReentrantLock();

  private volatile @Nullable Cusinart node;
  private volatile boolean running;
  private volatile StartupLatch startup = new StartupLatch();
  private volatile List<String> listedExceptions = List.of();

  NodeLifecycle(Supplier<NodeLauncher> launchers, ApplicationEventPublisher events) {
    this.launchers = launchers;
    this.events = events;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public void start() {
    transition.lock();
    try {
      if (!running) {
        startNode();
      }
    } finally {
      transition.unlock();
    }
  }

  private void startNode() {
    NodeLauncher launcher = launchers.get();
    NodeLauncher.Plan plan = launcher.plan();
    listedExceptions = plan.listedExceptions();
    Cusinart started = launcher.launch(plan);
    startup = new StartupLatch();
    node = started;
    running = true;
    var _ = started.whenEnded().thenRun(() -> onEnded(started));
    boolean customized = false;
    try {
      launcher.customizers().forEach(each -> each.started(started));
      customized = true;
    } finally {
      if (!customized) {
        stop();
      }
    }
  }

  private void onEnded(Cusinart ended) {
    if (running && ended.equals(node)) {
      LOG.error(
          "Node [{}] has ended and does not rejoin; restart the application", ended.self().id());
      AvailabilityChangeEvent.publish(events, this, LivenessState.BROKEN);
    }
  }

  /** Closes the node. The engine stays available to the tasks that are still running. Blocks. */
  @Override
  public void stop() {
    transition.lock();
    try {
      running = false;
      Cusinart current = node;
      if (current != null) {
        current.close();
      }
    } catch (RuntimeFailure.Invalid unfinished) {
      // Spring would only warn of it, and a failed start must keep its own exception.
      LOG.error("The application ends with unfinished work: {}", unfinished.getMessage());
    } finally {
      node = null;
      transition.unlock();
    }
  }

  /**
   * Returns the node. Waits while it starts, because it may already run a task whose bean submits
   * further tasks.
   *
   * @throws RuntimeFailure.Unavailable if there is no node
   */
  Cusinart node() {
    if (node == null) {
      awaitTransition();
    }
    Cusinart current = node;
    if (current == null) {
      throw new RuntimeFailure.Unavailable(NOT_RUNNING, Duration.ofSeconds(1));
    }
    return current;
  }

  /** Returns the latest node's {@code cusinart.serialization.exceptions}. */
  List<String> listedExceptions() {
    return listedExceptions;
  }

  private void awaitTransition() {
    try {
      if (transition.tryLock(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        transition.unlock();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether the node runs, and has joined and caught up once. Does not block. */
  NodeHealthReport startupHealth() {
    Cusinart current = node;
    return current == null || current.whenEnded().toCompletableFuture().isDone()
        ? NodeHealthReport.NOT_RUNNING
        : NodeHealthReport.of(current.self(), startup.selectDelays(current.healthIssues()));
  }

  /** Returns the health of the node. Does not block. */
  NodeHealthReport health() {
    Cusinart current = node;
    return current == null
        ? NodeHealthReport.NOT_RUNNING
        : NodeHealthReport.of(current.self(), current.healthIssues());
  }
}
