package io.cusinart.core.protocol.context;

import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes to replicated state that a node and its tasks must see: its own, and those of the
 * tasks whose replies it has received. A node has one session through all its incarnations.
 * Thread-safe; only the methods that begin with {@code await} block.
 *
 * <p>The session forgets the write of another node after one to two minutes. By then each worker
 * has the write, or has a health issue.
 */
public final class StateSession {

  /** The replica of a worker on which replicated state runs. Thread-safe. */
  public interface LocalReplica {
    /** Returns the changes that were made on this worker. Must not block. */
    StateToken writes();

    /**
     * Completes when the replica has these changes, or has given up their writers. Must neither
     * block nor fail.
     */
    CompletableFuture<Void> catchUp(StateToken token);

    /**
     * Sends the writes that were made on this worker to a second one now. Completes when that
     * worker has them or none can be reached, possibly on an event loop. Must neither block nor
     * fail.
     */
    CompletableFuture<Void> replicate();

    /** Like {@link #replicate}, but lets the writes wait to be sent together with later ones. */
    CompletableFuture<Void> whenReplicated();

    /** Waits for the calls that the replica holds while it starts. */
    void awaitHeldCalls();
  }

  /** A job whose replies were the only ones since the session had these writes. */
  private record SoleJob(Object job, StateToken earlier) {}

  private static final long RETENTION_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int MAX_KNOWN_WRITERS = 1_024;

  private final CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
  private final LongSupplier clock;
  private volatile @Nullable LocalReplica replica;
  private volatile Runnable clientCalls = () -> {};
  private volatile StateToken received = StateToken.NONE;
  private volatile CompletableFuture<Void> visible = done;
  private volatile long periodStartNanos;
  private volatile @Nullable SoleJob soleJob;

  /** The writes that were received before the current period, and are forgotten after it. */
  private StateToken expiring = StateToken.NONE;

  /** Keeps workers that run each other's tasks from renewing a forgotten write forever. */
  private StateToken forgotten = StateToken.NONE;

  /** Creates a session without writes. */
  public StateSession() {
    this(System::nanoTime);
  }

  StateSession(LongSupplier clock) {
    this.clock = clock;
    this.periodStartNanos = clock.getAsLong();
  }

  /** Sets the replica of this node, which starts to catch up with the received writes. */
  public synchronized Registration attach(LocalReplica local) {
    replica = local;
    visible = local.catchUp(received());
    return () -> detach(local);
  }

  private synchronized void detach(LocalReplica local) {
    if (local.equals(replica)) {
      replica = null;
    }
  }

  /** Adds the writes that a reply has named. */
  public synchronized void observe(StateToken token) {
    soleJob = null;
    forgetExpired();
    add(token);
  }

  /** Adds the writes of a job whose tasks need not see each other's. */
  public synchronized void observe(StateToken token, Object job) {
    forgetExpired();
    SoleJob sole = soleJob;
    if (sole == null || !sole.job().equals(job)) {
      soleJob = new SoleJob(job, received);
    }
    add(token);
  }

  private void add(StateToken token) {
    StateToken news = token.newerThan(received).newerThan(forgotten);
    if (!news.isEmpty()) {
      received = received.merge(news);
      visible = catchUp(received);
    }
  }

  /** Returns the writes that recent replies have named. */
  public StateToken received() {
    if (!received.isEmpty() && clock.getAsLong() - periodStartNanos >= RETENTION_NANOS) {
      forgetExpired();
    }
    return received;
  }

  private synchronized void forgetExpired() {
    long now = clock.getAsLong();
    long periods = (now - periodStartNanos) / RETENTION_NANOS;
    if (periods > 0) {
      StateToken expired = periods == 1 ? expiring : received;
      forgotten =
          forgotten.numbers().size() < MAX_KNOWN_WRITERS ? forgotten.merge(expired) : expired;
      received = received.newerThan(expired);
      expiring = received;
      soleJob = null;
      periodStartNanos += periods * RETENTION_NANOS;
    }
  }

  /** Returns the changes that were made on this node's replica; empty if it has none. */
  public StateToken writes() {
    LocalReplica local = replica;
    return local == null ? StateToken.NONE : local.writes();
  }

  /** Returns the writes that a task or call which this node sends now must see. */
  public StateToken token() {
    return received().merge(writes());
  }

  /** Returns the {@link #token} for a task of a job, which may lack the writes of that job. */
  public StateToken tokenFor(@Nullable Object job) {
    StateToken all = received();
    SoleJob sole = soleJob;
    return (sole != null && sole.job().equals(job) ? sole.earlier() : all).merge(writes());
  }

  /** See {@link LocalReplica#catchUp}. Completes at once if this node has no replica. */
  public CompletableFuture<Void> catchUp(StateToken token) {
    LocalReplica local = replica;
    return local == null || token.isEmpty() ? done : local.catchUp(token);
  }

  /** Completes when this node has caught up with the writes that it has received so far. */
  public CompletableFuture<Void> whenVisible() {
    return visible;
  }

  /** See {@link LocalReplica#replicate}. Completes at once if this node has no replica. */
  public CompletableFuture<Void> replicate() {
    LocalReplica local = replica;
    return local == null ? done : local.replicate();
  }

  /** See {@link LocalReplica#whenReplicated}. Completes at once if this node has no replica. */
  public CompletableFuture<Void> whenReplicated() {
    LocalReplica local = replica;
    return local == null ? done : local.whenReplicated();
  }

  /** Sets the action that waits for the calls which this client has sent to its worker so far. */
  public void setClientCalls(Runnable await) {
    clientCalls = await;
  }

  /** Waits for the open calls of a client, each of which has a timeout. */
  public void awaitClientCalls() {
    clientCalls.run();
  }

  /** See {@link LocalReplica#awaitHeldCalls}. */
  public void awaitHeldCalls() {
    LocalReplica local = replica;
    if (local != null) {
      local.awaitHeldCalls();
    }
  }
}
