package io.cusinart.core.node;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseClient;
import io.cusinart.core.leases.LeaseRefusedException;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An incarnation of a client that is no member of Pekko Cluster. It holds a lease at each worker,
 * and ends with it. Thread-safe.
 */
final class ThinIncarnation implements Incarnation {

  private static final Logger LOG = LoggerFactory.getLogger(ThinIncarnation.class);
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The request for a lease.
   *
   * @param cluster the name of the cluster; empty for any
   * @param rejoins whether an earlier incarnation has had the client's name
   * @param timeout the time for which seeds that are starting are asked again
   */
  record Request(Optional<String> cluster, List<String> seeds, boolean rejoins, Duration timeout) {}

  private final RejoinState state;
  private final NodeInfo self;
  private final SubmissionPath path;

  /** Completes during the start, after the parts that publish facts through it. */
  private final CompletableFuture<LeaseClient> lease = new CompletableFuture<>();

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean draining;
  private volatile boolean terminating;
  private volatile boolean lost;
  private volatile boolean crashed;

  private ThinIncarnation(RejoinState state) {
    this.state = state;
    this.self = state.describeSelf(randomIncarnation(), NodeState.UP);
    this.path = SubmissionPath.startThin(state, self, this::publish, this::onFatalError);
  }

  /** Zero stands for no incarnation. */
  private static long randomIncarnation() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  /**
   * Starts an incarnation and waits until the workers list it. Blocks; an interrupt ends the wait.
   * If it throws, the incarnation has ended.
   *
   * @throws LeaseRefusedException if the client needs another name, or must be a member
   * @throws RuntimeFailure if no worker grants a lease
   */
  static ThinIncarnation start(RejoinState state, Request request) {
    var incarnation = new ThinIncarnation(state);
    incarnation.awaitListed(incarnation.requestLease(request));
    state.live().shared().publishTo(incarnation::publish);
    return incarnation;
  }

  private LeaseClient requestLease(Request request) {
    NodeSettings settings = state.settings();
    state.diagnostics().setPing(this::echo);
    state.onStarted(
        path.components(),
        new RejoinState.Introspection(
            this::introduction,
            () -> lease.isDone() ? lease.resultNow().leader() : "",
            () -> self().state(),
            UnaryOperator.identity()));
    var facts = new FactHandler(self.incarnation(), state.nodes(), path, state.live().shared());
    LeaseClient started =
        LeaseClient.start(
            new LeaseClient.Candidate(
                request.cluster(),
                self,
                NodeConfig.profile(settings),
                request.seeds(),
                request.rejoins(),
                request.timeout()),
            new LeaseClient.Parts(state.streams(), state.nodes(), facts::applyFacts));
    lease.complete(started);
    var _ = started.whenEnded().thenAccept(this::onLeaseEnded);
    return started;
  }

  /** The lease has its own deadline, and ends within seconds when it is closed. */
  private void awaitListed(LeaseClient started) {
    try {
      started.whenListed().toCompletableFuture().get();
    } catch (ExecutionException failed) {
      ended.join();
      if (failed.getCause() instanceof RuntimeException known) {
        // The trace of the lease's thread would not show the program's call.
        var _ = known.fillInStackTrace();
        throw known;
      }
      throw new IllegalStateException("the lease has failed", failed.getCause());
    } catch (InterruptedException _) {
      terminate();
      ended.join();
      Thread.currentThread().interrupt();
      throw new RuntimeFailure.Unavailable("interrupted while connecting", Duration.ZERO);
    }
  }

  private void onLeaseEnded(boolean wasLost) {
    lost = wasLost;
    try {
      state.live().shared().stopPublishing();
      path.close();
    } finally {
      ended.complete(null);
    }
  }

  private void onFatalError(Error error) {
    crashed = true;
    LOG.error("Client [{}] can no longer submit tasks", self.id(), error);
  }

  private void publish(Fact fact) {
    var _ = lease.thenAccept(each -> each.publish(fact));
  }

  private CompletionStage<Void> echo() {
    var heard = new CompletableFuture<Void>();
    path.echo(heard);
    return heard;
  }

  /** No node can join through this one, so it introduces itself as no member. */
  private Introduction introduction() {
    return new Introduction(
        state.settings().cluster(),
        self.id().value(),
        self.incarnation(),
        self.address(),
        false,
        false,
        null,
        false);
  }

  /** Returns the name of the cluster that has granted the lease. */
  String cluster() {
    return lease.resultNow().cluster();
  }

  @Override
  public Components components() {
    return path.components();
  }

  @Override
  public NodeInfo self() {
    if (hasEnded()) {
      return self.withState(NodeState.DOWN);
    }
    return draining ? self.withState(NodeState.DRAINING) : self;
  }

  @Override
  public void drain() {
    draining = true;
    state.diagnostics().startDraining();
  }

  @Override
  public void terminate() {
    terminating = true;
    var _ = lease.resultNow().close();
  }

  @Override
  public void abort() {
    var _ = ended.completeOnTimeout(null, ABORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    terminate();
  }

  @Override
  public boolean hasCrashed() {
    return crashed && !terminating;
  }

  @Override
  public void ping(Runnable onReply) {
    var _ = echo().thenRun(onReply);
  }

  @Override
  public void down() {
    lease.resultNow().abandon();
  }

  @Override
  public CompletionStage<Void> whenEnded() {
    return ended;
  }

  @Override
  public boolean wasRemoved() {
    return lost;
  }
}
