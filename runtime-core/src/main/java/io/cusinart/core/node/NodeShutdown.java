package io.cusinart.core.node;

import io.cusinart.api.NodeId;
import io.cusinart.api.internal.IsolatedComputation;
import io.cusinart.core.engine.ProgramTells;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.SystemExitCall;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.support.exit.ExitSignal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The orderly shutdown of a node: it stops accepting tasks, returns queued ones, lets running ones
 * finish, and leaves the cluster. It happens once, no matter how many threads request it.
 * Thread-safe.
 *
 * <p>When the JVM is stopped, by a signal or by its program, the node is closed as well, unless
 * {@code cusinart.cluster.leave-on-exit} is off. When a task has called {@code System.exit}, its
 * submitter is told first, and the remaining steps get shorter timeouts. A client that is stopped
 * by a signal cancels its tasks instead of waiting for them.
 */
final class NodeShutdown {

  private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration EXIT_DRAIN_TIMEOUT = Duration.ofMillis(300);

  private static final Duration EXIT_LEAVE_TIMEOUT = Duration.ofMillis(1_500);
  private static final Duration HOOK_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Time limit for all conditions of {@link #delayLeaving} together. */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(20);

  /** Time limit for all actions of {@link #beforeLeaving} together. */
  private static final Duration SERVICES_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration ACTION_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration NO_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

  private final Runnable preventRejoin;
  private final Supplier<Incarnation> current;
  private final Runnable closeResources;
  private final AtomicBoolean requested = new AtomicBoolean();
  private final CountDownLatch done = new CountDownLatch(1);
  private final List<Runnable> closeActions = new CopyOnWriteArrayList<>();
  private final List<BooleanSupplier> delays = new CopyOnWriteArrayList<>();
  private final List<AttemptScoped> scopedServices = new CopyOnWriteArrayList<>();
  private final Thread hook = new Thread(this::onJvmEnd, "cusinart-exit-watch");
  private volatile Runnable beforeServices = () -> {};
  private volatile @Nullable WorkerSupport worker;
  private boolean exitSeen;

  /**
   * Creates the shutdown of a node.
   *
   * @param preventRejoin prevents the start of another incarnation
   * @param current supplies the current incarnation
   * @param closeResources closes the port and everything else that outlives an incarnation
   */
  NodeShutdown(Runnable preventRejoin, Supplier<Incarnation> current, Runnable closeResources) {
    this.preventRejoin = preventRejoin;
    this.current = current;
    this.closeResources = closeResources;
  }

  private Incarnation.Components components() {
    return current.get().components();
  }

  private NodeId name() {
    return components().self().id();
  }

  /** Tests if the shutdown has been requested. */
  boolean requested() {
    return requested.get();
  }

  /**
   * Shuts down the node, or waits for a shutdown that another thread has started. Blocks, except on
   * a thread that runs a task. An interrupt ends the wait, and the node still leaves.
   */
  void close() {
    boolean first = !requested.getAndSet(true);
    if (BodyThreads.isCurrent()) {
      if (first) {
        Thread.ofPlatform().name("cusinart-close-" + name()).start(this::shutDown);
      }
    } else if (first && !exitCalled()) {
      shutDown();
    } else {
      if (first) {
        Thread.ofPlatform().daemon().name("cusinart-exit").start(this::shutDown);
      }
      var _ = awaitDone(done, NO_LIMIT);
    }
  }

  /**
   * Adds an action that runs when the node is closed, after its tasks have ended and before it
   * leaves the cluster. Actions run in reverse order.
   *
   * @return an idempotent action that removes {@code close}
   */
  Runnable beforeLeaving(Runnable close) {
    // Wraps the action in a new object, because one action may be added twice, and each
    // registration is removed separately.
    Runnable added = () -> close.run();
    closeActions.add(added);
    return () -> closeActions.remove(added);
  }

  /**
   * Adds a condition that postpones the actions of {@link #beforeLeaving} while it holds.
   *
   * @return an action that removes the condition
   */
  Runnable delayLeaving(BooleanSupplier needed) {
    delays.add(needed);
    return () -> delays.remove(needed);
  }

  /** Sets the action that precedes those of {@link #beforeLeaving}, and may still add some. */
  void beforeServices(Runnable action) {
    beforeServices = action;
  }

  /** Names the objects of programs, which are closed while the engine and all services work. */
  void closeFirst(WorkerSupport programs) {
    worker = programs;
  }

  /** Adds a service whose unfinished work is reported at the end, even if it has stopped then. */
  void watch(AttemptScoped service) {
    scopedServices.add(service);
  }

  /** Gives up what the program has left unfinished, and describes the loss once. */
  Optional<String> abandonUnfinished() {
    return AttemptScoped.abandonAll(scopedServices);
  }

  /** Registers the shutdown hook of the JVM. {@link #removeExitHook} removes it. */
  void addExitHook() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** Removes the shutdown hook, when the node has ended for any reason. */
  void removeExitHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The JVM is shutting down, so the hook runs or has run.
    }
  }

  private void onJvmEnd() {
    if (exitCalled()) {
      close();
    } else if (components().settings().kernel().cluster().leaveOnExit()) {
      leaveOnExit();
      abandonUnfinished()
          .ifPresent(lost -> LOG.error("Node [{}] ends with unfinished work: {}", name(), lost));
    }
  }

  /**
   * Closes the node on another thread and waits with a time limit. A listener that calls {@code
   * System.exit} again would otherwise block the hook forever.
   */
  private void leaveOnExit() {
    abortIfSignalled();
    if (!requested.getAndSet(true)) {
      LOG.info("Node [{}] leaves its cluster because its JVM is stopping", name());
      Thread.ofPlatform().daemon().name("cusinart-exit").start(this::shutDown);
    }
    Duration work =
        components().settings().kernel().execution().drainTimeout().plus(ENGINE_TIMEOUT);
    Duration rest = HANDOVER_TIMEOUT.plus(SERVICES_TIMEOUT).plus(LEAVE_TIMEOUT).plus(HOOK_TIMEOUT);
    // A signal may still arrive while a program that has called System.exit waits for its tasks.
    if (!awaitDone(done, work.plus(rest), this::abortIfSignalled)) {
      LOG.warn("Node [{}] could not leave its cluster before its JVM ended", name());
    }
  }

  private void abortIfSignalled() {
    if (!components().settings().worker() && ExitSignal.wasReceived()) {
      components().engine().abort();
    }
  }

  /**
   * Tests if a task has called {@code System.exit}. The first call that finds one tells its
   * submitter.
   */
  private synchronized boolean exitCalled() {
    List<SystemExitCall> calls =
        components().pools().map(pools -> pools.failExitingAttempts()).orElse(List.of());
    for (SystemExitCall call : calls) {
      LOG.error(
          "Task [{}] of submitter [{}] called System.exit in [{}]: the task has failed, and node [{}] ends with its JVM; "
              + IsolatedComputation.ADVICE,
          call.task(),
          Long.toHexString(call.task().submitter()),
          call.where(),
          name());
    }
    exitSeen |= !calls.isEmpty();
    return exitSeen;
  }

  private void shutDown() {
    try {
      boolean exitCalled = exitCalled();
      Duration timeout = components().settings().kernel().execution().drainTimeout();
      if (!exitCalled) {
        preventRejoin.run();
        timeout = timeout.minus(closeActors(timeout));
      }
      current.get().drain();
      if (exitCalled) {
        abortTasks();
      } else {
        finishTasks(timeout);
        awaitHandovers();
        runCloseActions();
        if (wasInterrupted()) {
          LOG.warn(
              "Node [{}] leaves without waiting for its shards and services, because the thread that closes it was interrupted",
              name());
        }
      }
      leave(exitCalled ? EXIT_LEAVE_TIMEOUT : LEAVE_TIMEOUT);
    } finally {
      done.countDown();
    }
  }

  /**
   * Precedes the drain, which tells the other nodes that the actors are lost. Returns the part of
   * the timeout that it has used.
   */
  private Duration closeActors(Duration timeout) {
    WorkerSupport programs = worker;
    if (programs == null) {
      return Duration.ZERO;
    }
    // The program of an embedded worker may have told the actors here.
    for (AttemptScoped service : scopedServices) {
      if (service instanceof ProgramTells tells) {
        tells.awaitAnswers();
      }
    }
    long startNanos = System.nanoTime();
    programs.actors().stop(timeout);
    return Duration.ofNanos(Math.min(System.nanoTime() - startNanos, timeout.toNanos()));
  }

  /**
   * Waits for the tasks that run here before those that this node submitted, because running tasks
   * may still submit nested ones.
   */
  private void finishTasks(Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    components().pools().ifPresent(pools -> pools.drain(timeout));
    Optional.ofNullable(worker).ifPresent(WorkerSupport::closeIdleValues);
    Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
    components().engine().close(left.compareTo(ENGINE_TIMEOUT) > 0 ? left : ENGINE_TIMEOUT);
  }

  private void awaitHandovers() {
    var handedOver = new CountDownLatch(1);
    Runnable check =
        () -> {
          if (delays.stream().noneMatch(BooleanSupplier::getAsBoolean)) {
            handedOver.countDown();
          }
        };
    check.run();
    if (!awaitDone(handedOver, HANDOVER_TIMEOUT, check)
        && handedOver.getCount() > 0
        && !wasInterrupted()) {
      LOG.warn(
          "Node [{}] has not handed over its shards within [{}], and leaves anyway",
          name(),
          HANDOVER_TIMEOUT);
    }
  }

  /**
   * Runs each registered action on its own thread, because one may hang or close the node again.
   */
  private void runCloseActions() {
    long deadlineNanos = System.nanoTime() + SERVICES_TIMEOUT.toNanos();
    beforeServices.run();
    for (Runnable action : List.copyOf(closeActions).reversed()) {
      var closed = new CountDownLatch(1);
      Thread.ofPlatform()
          .daemon()
          .name("cusinart-close-services-" + name())
          .start(() -> {
            runCloseAction(action);
            closed.countDown();
          });
      var timeout =
          Duration.ofNanos(
              Math.clamp(deadlineNanos - System.nanoTime(), 0, ACTION_TIMEOUT.toNanos()));
      if (!awaitDone(closed, timeout) && !wasInterrupted()) {
        LOG.warn("The services on node [{}] did not close within [{}]", name(), timeout);
      }
    }
  }

  private static boolean wasInterrupted() {
    return Thread.currentThread().isInterrupted();
  }

  private static void runCloseAction(Runnable service) {
    try {
      service.run();
    } catch (RuntimeException failed) {
      LOG.warn(
          "A service of a node could not be closed; the node leaves its cluster anyway", failed);
    }
  }

  /**
   * Aborts the tasks that run here. Workers cancel the tasks that this node submitted when they
   * notice that it is gone.
   */
  private void abortTasks() {
    components()
        .pools()
        .ifPresent(pools -> {
          pools.drain(EXIT_DRAIN_TIMEOUT);
          pools.close();
          pools.drain(EXIT_DRAIN_TIMEOUT);
        });
  }

  private void leave(Duration timeout) {
    Incarnation leaving = current.get();
    leaving.terminate();
    try {
      leaving.whenEnded().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      LOG.warn("Node [{}] did not stop within [{}]", name(), timeout, stuck);
    }
    // Closes the port after the cluster knows that the node leaves, because a closed port looks
    // like a crash. Closes it before the process may exit, because a broken connection looks like a
    // crash, too.
    closeResources.run();
  }

  /**
   * Waits for the latch and returns false if the timeout expires first. Once a task has called
   * {@code System.exit}, the timeout is {@link #HOOK_TIMEOUT}.
   */
  private boolean awaitDone(CountDownLatch latch, Duration timeout) {
    return awaitDone(latch, timeout, () -> {});
  }

  private boolean awaitDone(CountDownLatch latch, Duration timeout, Runnable onEachPoll) {
    long startNanos = System.nanoTime();
    try {
      while (!latch.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        onEachPoll.run();
        long limitNanos = exitCalled() ? HOOK_TIMEOUT.toNanos() : timeout.toNanos();
        if (System.nanoTime() - startNanos > limitNanos) {
          return false;
        }
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
