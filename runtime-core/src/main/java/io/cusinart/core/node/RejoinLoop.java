package io.cusinart.core.node;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.retries.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts a removed node in the same process, as a new incarnation, until it is a member again or
 * rejoining is impossible. It also starts the first incarnation of a node that does not wait for
 * its cluster. Thread-safe.
 *
 * <p>It searches for its cluster without a time limit, because a network partition may last for
 * days. Failed starts and short-lived incarnations increase the delay before the next attempt.
 */
final class RejoinLoop {

  private static final Logger LOG = LoggerFactory.getLogger(RejoinLoop.class);
  private static final String CLOSED = "the node is closed";

  /**
   * Age at which an incarnation counts as stable and resets the backoff. Above the 54 s that an
   * incarnation lasts when it rejoins over a bad link.
   */
  private static final Duration STABLE_AGE = Duration.ofMinutes(1);

  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  private static final Incarnation.StartTimeouts TIMEOUTS =
      new Incarnation.StartTimeouts(
          Duration.ofSeconds(Long.MAX_VALUE), Duration.ofSeconds(20), Duration.ofSeconds(40));

  private final RejoinState rejoinState;
  private final IncarnationStarter starter;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private int shortLived;
  private long startNanos = System.nanoTime();
  private @Nullable Thread thread;

  RejoinLoop(RejoinState rejoinState, IncarnationStarter starter) {
    this.rejoinState = rejoinState;
    this.starter = starter;
  }

  /**
   * Returns the exponential backoff after this many consecutive starts that failed or led to a
   * short-lived incarnation. Pure.
   */
  static Duration backoff(int shortLived) {
    return shortLived == 0 ? Duration.ZERO : BACKOFF.after(shortLived);
  }

  /**
   * Starts to rejoin on a separate thread.
   *
   * @param onRejoined receives the next incarnation when it is a member
   * @param onGivenUp receives the reason if the node will not rejoin
   */
  synchronized void startRejoining(Consumer<Incarnation> onRejoined, Consumer<String> onGivenUp) {
    if (stopped.getCount() == 0) {
      onGivenUp.accept(CLOSED);
      return;
    }
    if (System.nanoTime() - startNanos > STABLE_AGE.toNanos()) {
      shortLived = 0;
    }
    thread =
        Thread.ofPlatform()
            .name("cusinart-coming-back-" + rejoinState.settings().name())
            .start(() -> run(onRejoined, onGivenUp));
  }

  private void run(Consumer<Incarnation> onRejoined, Consumer<String> onGivenUp) {
    try {
      awaitNext().ifPresentOrElse(onRejoined, () -> onGivenUp.accept(CLOSED));
    } catch (RuntimeFailure.Invalid refused) {
      rejoinState.portsBound().completeExceptionally(refused);
      onGivenUp.accept(String.valueOf(refused.getMessage()));
    } catch (InterruptedException _) {
      onGivenUp.accept(CLOSED);
    } catch (RuntimeException | Error broken) { // the top frame of this thread
      rejoinState.portsBound().completeExceptionally(broken);
      LOG.error("Node [{}] cannot rejoin", rejoinState.settings().name(), broken);
      onGivenUp.accept(broken.toString());
    }
  }

  /** Returns the next incarnation; empty if the loop was stopped. */
  private Optional<Incarnation> awaitNext() throws InterruptedException {
    Optional<Incarnation> next = Optional.empty();
    while (next.isEmpty() && !stopped.await(nextBackoff().toMillis(), TimeUnit.MILLISECONDS)) {
      next = tryToStart();
    }
    return next;
  }

  private synchronized Duration nextBackoff() {
    return backoff(shortLived++);
  }

  private Optional<Incarnation> tryToStart() throws InterruptedException {
    try {
      rejoinState.prepareNextStart();
      Incarnation next = starter.startNext(TIMEOUTS);
      markStarted();
      return Optional.of(next);
    } catch (RuntimeFailure.Invalid refused) {
      throw refused;
    } catch (RuntimeException failed) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      rejoinState.portsBound().completeExceptionally(failed);
      LOG.warn(
          "Node [{}] could not rejoin yet: [{}]",
          rejoinState.settings().name(),
          failed.getMessage());
      return Optional.empty();
    }
  }

  private synchronized void markStarted() {
    startNanos = System.nanoTime();
  }

  /**
   * Prevents further starts, and waits until a start in progress has ended. Must not be called by
   * the loop's own thread.
   */
  void stop() {
    @Nullable Thread running;
    synchronized (this) {
      stopped.countDown();
      running = thread;
    }
    if (running != null && !running.equals(Thread.currentThread())) {
      running.interrupt();
      boolean interrupted = Thread.interrupted();
      try {
        running.join();
      } catch (InterruptedException _) {
        interrupted = true;
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
