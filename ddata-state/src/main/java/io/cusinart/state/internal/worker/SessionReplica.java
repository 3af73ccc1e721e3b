package io.cusinart.state.internal.worker;

import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.state.internal.ChangeTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the tasks, programs and clients of a worker wait for the writes that they must see. A writer
 * that does not send them in time is given up, so that the state stays available; its completed
 * writes are then fetched from the other workers. Thread-safe.
 */
public final class SessionReplica implements StateSession.LocalReplica {

  private static final Duration TRUSTED_TIMEOUT = Duration.ofSeconds(30);

  /** Not zero, because a busy writer may be suspected briefly, and a new one may be unknown. */
  private static final Duration SUSPECTED_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
  private static final int MAX_GIVEN_UP = 1_024;
  private static final Logger LOG = LoggerFactory.getLogger(SessionReplica.class);

  private record Wait(long writer, long number, long startNanos, CompletableFuture<Void> done) {}

  /**
   * A change that has not arrived within a timeout.
   *
   * @param fetched completes when this replica has what the other workers have of its writer
   */
  private record GivenUp(long number, Duration timeout, CompletableFuture<Void> fetched) {}

  private final ChangeTracker changes;
  private final Runnable heldCalls;
  private final Supplier<MembershipView> members;
  private final Scheduler scheduler;
  private final Metrics.Counter misses;
  private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
  private final Map<Long, GivenUp> givenUp = new HashMap<>();
  private volatile boolean closed;

  SessionReplica(
      ChangeTracker changes,
      Runnable heldCalls,
      Supplier<MembershipView> members,
      Scheduler scheduler,
      Metrics.Counter misses) {
    this.changes = changes;
    this.heldCalls = heldCalls;
    this.members = members;
    this.scheduler = scheduler;
    this.misses = misses;
  }

  /**
   * Connects a running replica to the session of its node. Blocks until it has the writes of the
   * tasks that have completed before it was started.
   *
   * @param heldCalls waits for the calls that the replica holds while it starts
   */
  public static Registration attach(
      KernelServices node, ChangeTracker changes, Runnable heldCalls) {
    Metrics.Counter misses = new StateMetrics(node.metrics()).registerSessionMisses();
    var replica =
        new SessionReplica(changes, heldCalls, node.membership()::now, node.scheduler(), misses);
    StateSession session = node.service(StateSession.class);
    Registration attached = session.attach(replica);
    session.whenVisible().join();
    return () -> {
      attached.close();
      replica.close();
    };
  }

  @Override
  public StateToken writes() {
    StateToken dependencies = StateToken.of(changes.dependencies());
    long writer = changes.writer();
    long last = changes.lastChange();
    return dependencies.isEmpty() && last <= changes.stable(writer)
        ? StateToken.NONE
        : StateToken.of(writer, last).merge(dependencies);
  }

  @Override
  public CompletableFuture<Void> replicate() {
    return changes.replicate();
  }

  @Override
  public CompletableFuture<Void> whenReplicated() {
    return changes.whenReplicated();
  }

  @Override
  public void awaitHeldCalls() {
    heldCalls.run();
  }

  @Override
  public CompletableFuture<Void> catchUp(StateToken token) {
    var missing = new ArrayList<CompletableFuture<Void>>();
    token
        .numbers()
        .forEach((writer, number) -> {
          if (!changes.has(writer, number)) {
            if (missing.isEmpty()) {
              changes.beginWait();
            }
            var wait = new Wait(writer, number, scheduler.nanoTime(), new CompletableFuture<>());
            missing.add(wait.done);
            waits.add(wait);
            proceed(wait);
          }
        });
    return CompletableFuture.allOf(missing.toArray(CompletableFuture<?>[]::new));
  }

  private void proceed(Wait wait) {
    if (closed || changes.has(wait.writer, wait.number)) {
      finish(wait);
      return;
    }
    GivenUp silent = giveUpIfDue(wait);
    if (silent != null) {
      misses.increment();
      var _ = silent.fetched.thenRun(() -> finish(wait));
    } else {
      var _ =
          changes.catchUp(wait.writer, wait.number).thenAccept(arrived -> onAnswer(wait, arrived));
    }
  }

  private void onAnswer(Wait wait, boolean arrived) {
    if (arrived) {
      finish(wait);
    } else {
      var _ = scheduler.after(RETRY_INTERVAL, () -> proceed(wait));
    }
  }

  /**
   * Returns null if the wait goes on. A writer that still owes a change from an equally long wait
   * is not waited for again.
   */
  private synchronized @Nullable GivenUp giveUpIfDue(Wait wait) {
    long waitedNanos = scheduler.nanoTime() - wait.startNanos;
    GivenUp before = givenUp.get(wait.writer);
    if (before == null && waitedNanos < SUSPECTED_TIMEOUT.toNanos()) {
      return null; // Saves a search of all members for each writer of a token.
    }
    MembershipView view = members.get();
    boolean trusted =
        view.trustedOthers().stream().anyMatch(each -> each.incarnation() == wait.writer);
    Duration timeout = trusted ? TRUSTED_TIMEOUT : SUSPECTED_TIMEOUT;
    if (before != null
        && before.timeout.compareTo(timeout) >= 0
        && !changes.has(wait.writer, before.number)) {
      return before;
    }
    if (waitedNanos < timeout.toNanos()) {
      return null;
    }
    if (givenUp.size() >= MAX_GIVEN_UP) {
      givenUp.clear();
    }
    var silent = new GivenUp(wait.number, timeout, changes.fetchFromOthers(wait.writer));
    givenUp.put(wait.writer, silent);
    LOG.warn(
        "The latest writes of worker [{}] have not arrived within [{}] s; local reads of replicated state go on with the copies that the other workers have",
        view.member(wait.writer).map(PeerId::toString).orElse(Long.toHexString(wait.writer)),
        timeout.toSeconds());
    return silent;
  }

  private void finish(Wait wait) {
    waits.remove(wait);
    wait.done.complete(null);
  }

  /** Ends all waits, whose timers may no longer run. */
  void close() {
    closed = true;
    waits.forEach(this::finish);
  }
}
