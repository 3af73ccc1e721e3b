package io.cusinart.state.internal.service;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateClientProtocol.Call;
import io.cusinart.state.internal.protocol.StateClientProtocol.Describe;
import io.cusinart.state.internal.protocol.StateClientProtocol.Result;
import io.cusinart.state.internal.worker.StateMetrics;
import io.cusinart.state.replica.ReplicationLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated state of a worker before its first use. It starts the service {@code state} when a
 * client or another worker calls it, or when this worker joins workers that run it. Thread-safe.
 *
 * <p>Workers that a program has started do not announce their state. A joining worker therefore
 * asks each of the others, and stays dormant only if all of them are.
 */
public final class DormantState implements Peers, IncarnationListener {

  /** A call that starts nothing. */
  private static final Call PROBE = new Describe("cusinart-dormant-probe");

  /** The reply of a dormant worker to the probe. A running one sends no bucket. */
  private static final Result DORMANT = new Result(Optional.of(new byte[0]), List.of());

  /** A worker that has just joined refuses the probe until its plugins have started. */
  private static final int MAX_PROBES = 60;

  private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
  private static final Logger LOG = LoggerFactory.getLogger(DormantState.class);

  private final KernelServices node;
  private final ReservedProtocol<Call, Result> clients;
  private final ReservedProtocol<?, ?> replicas;
  private @Nullable CompletableFuture<StateManager> started;

  private DormantState(KernelServices node) {
    this.node = node;
    this.clients =
        new ReservedProtocol<>(
            node.peers(),
            StateClientProtocol.PROTOCOL,
            true,
            call -> Optional.of(DORMANT).filter(_ -> call.equals(PROBE)),
            this::start);
    this.replicas =
        new ReservedProtocol<>(
            node.peers(),
            ReplicationLifecycle.protocol(),
            false,
            _ -> Optional.empty(),
            this::start);
  }

  /** Serves the protocols of replicated state on a worker, for as long as the node runs. */
  public static void install(KernelServices node) {
    new StateMetrics(node.metrics()).registerZeros();
    var dormant = new DormantState(node);
    var _ = node.provide(DormantState.class, dormant);
    var _ = node.service(Cusinart.class).onIncarnation(dormant);
  }

  /** Returns the object with which the state of a worker registers its protocols. */
  public static Peers peersOf(KernelServices node) {
    return node.findService(DormantState.class).map(Peers.class::cast).orElseGet(node::peers);
  }

  @Override
  public <Q, R> PeerClient<Q, R> register(PeerProtocol<Q, R> protocol, PeerHandler<Q, R> handler) {
    return clients
        .takeOver(protocol, handler)
        .or(() -> replicas.takeOver(protocol, handler))
        .orElseGet(() -> node.peers().register(protocol, handler));
  }

  private synchronized CompletionStage<?> start() {
    if (started == null || started.isCompletedExceptionally()) {
      started =
          CompletableFuture.supplyAsync(
              () -> node.service(StateManager.class), Thread::startVirtualThread);
    }
    return started;
  }

  @Override
  public void began(NodeInfo self) {
    MembershipView view = node.membership().now();
    for (PeerId worker : view.others()) {
      CompletionStage<?> probed = probe(worker, 1);
      if (view.trustedOthers().contains(worker)) {
        ActorAccess.of(node).delayReadiness(probed);
      }
    }
  }

  @Override
  public void ended(NodeInfo self) {}

  /** Completes when this attempt has ended, and the state has started if the worker runs it. */
  private CompletionStage<?> probe(PeerId worker, int attempt) {
    if (node.findService(StateManager.class).isPresent()
        || !node.membership().now().others().contains(worker)) {
      return CompletableFuture.completedStage(null);
    }
    return clients
        .client()
        .call(worker, PROBE)
        .handle((reply, _) -> onProbed(worker, attempt, reply))
        .thenCompose(step -> step);
  }

  private CompletionStage<?> onProbed(PeerId worker, int attempt, @Nullable Result reply) {
    if (reply == null && attempt < MAX_PROBES) {
      var _ = node.scheduler().after(PROBE_INTERVAL, () -> probe(worker, attempt + 1));
    } else if (reply == null || reply.bucket().isEmpty()) {
      return start().whenComplete((_, failed) -> logFailure(failed));
    }
    return CompletableFuture.completedStage(null);
  }

  private static void logFailure(@Nullable Throwable failed) {
    // Unavailable means that the node is closing, or that the service is still starting.
    if (failed != null && !(PeerClient.causeOf(failed) instanceof RuntimeFailure.Unavailable)) {
      LOG.error("The service [state] cannot start: {}", PeerClient.causeOf(failed).getMessage());
    }
  }
}
