package io.cusinart.core.engine;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.admin.WorkerListCommand;
import io.cusinart.core.internal.spawned.UnansweredCalls;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Counts the unanswered calls of actors for operators. Calls queue on their callers' nodes, so the
 * node that gets the command asks all workers and clients. Thread-safe.
 */
final class CallCensus {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

  /** Asks for the receiver's calls. */
  record Count() {}

  static final PeerProtocol<Count, UnansweredCalls> PROTOCOL =
      PeerProtocol.of(
          UnansweredCalls.SERVICE,
          RecordCodec.<Count>of(Count.class),
          RecordCodec.<UnansweredCalls>of(UnansweredCalls.class));

  private final KernelServices kernel;
  private final PeerClient<Count, UnansweredCalls> client;

  /** Guarded by this object. */
  private final Set<ActorProxy> proxies = Collections.newSetFromMap(new WeakHashMap<>());

  CallCensus(KernelServices kernel) {
    this.kernel = kernel;
    this.client =
        kernel.peers().register(PROTOCOL, (_, _) -> CompletableFuture.completedStage(countOwn()));
    var list =
        new WorkerListCommand<>(
            this::otherMembers, this::countOwn, this::ask, UnansweredCalls::node);
    var _ = kernel.admin().register(UnansweredCalls.SERVICE, list);
  }

  /** Counts the calls of a proxy for as long as it is in use. */
  synchronized void add(ActorProxy proxy) {
    proxies.add(proxy);
  }

  private synchronized List<ActorProxy> liveProxies() {
    return List.copyOf(proxies);
  }

  private UnansweredCalls countOwn() {
    return UnansweredCalls.sum(
        kernel.membership().now().self().id().value(),
        liveProxies().stream().map(ActorProxy::unansweredCalls));
  }

  private List<PeerId> otherMembers() {
    MembershipView view = kernel.membership().now();
    return view.nodes().stream()
        .filter(each -> each.incarnation() != view.self().incarnation() && isReachable(each))
        .map(PeerId::of)
        .toList();
  }

  private static boolean isReachable(NodeInfo node) {
    return node.state() != NodeState.DOWN && node.state() != NodeState.SUSPECTED;
  }

  private CompletionStage<Optional<UnansweredCalls>> ask(PeerId member) {
    return client
        .call(member, new Count(), CALL_TIMEOUT)
        .handle((reply, _) -> Optional.ofNullable(reply));
  }
}
