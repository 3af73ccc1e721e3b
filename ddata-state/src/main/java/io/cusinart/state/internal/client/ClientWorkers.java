package io.cusinart.state.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateClientProtocol.Call;
import io.cusinart.state.internal.protocol.StateClientProtocol.Result;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Reply;
import io.cusinart.state.internal.protocol.StateOperations.Request;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the worker of a client, and stays with it until it fails. Thread-safe. */
final class ClientWorkers {

  private final StateSession session;
  private final PeerClient<Call, Result> calls;
  private final PeerClient<Request, Reply> requests;
  private final Registration listening;
  private final Map<PeerId, CompletableFuture<ClientWorker>> known = new ConcurrentHashMap<>();

  /** The trusted workers, in an order that differs between clients. */
  private volatile List<PeerId> trusted = List.of();

  private volatile @Nullable ClientWorker preferred;

  /**
   * Registers the protocols of a client.
   *
   * @throws IllegalStateException if the node has replicated state already
   */
  ClientWorkers(KernelServices node) {

    this.session = node.service(StateSession.class);
    this.calls = node.peers().register(StateClientProtocol.PROTOCOL, (_, _) -> refuse());
    this.requests = node.peers().register(StateOperations.PROTOCOL, (_, _) -> refuse());
    this.listening = node.membership().onChange(this::onMembership);
  }

  private static <R> CompletionStage<R> refuse() {
    return CompletableFuture.failedStage(
        StateClientProtocol.unavailable("a client holds no state"));
  }

  private void onMembership(MembershipView view) {
    trusted =
        view.trustedOthers().stream()
            .sorted(
                Comparator.comparingLong(each -> each.incarnation() ^ view.self().incarnation()))
            .toList();
    known.keySet().retainAll(view.others());
    known.forEach((id, worker) -> {
      if (!trusted.isEmpty() && !trusted.contains(id)) {
        var _ = worker.thenAccept(ClientWorker::abandonReads);
      }
    });
  }

  /** Returns the worker of the last calls; null if there is none, or it is no longer trusted. */
  @Nullable ClientWorker current() {
    ClientWorker worker = preferred;
    return worker != null && trusted.contains(worker.id()) ? worker : null;
  }

  /** Makes a call with one worker after the other, until it is not {@code Unavailable}. Blocks. */
  <R> R withAny(Function<ClientWorker, R> call) {
    return withAny(current(), call);
  }

  /** Like {@link #withAny(Function)}, beginning with this worker. */
  <R> R withAny(@Nullable ClientWorker first, Function<ClientWorker, R> call) {
    String problem = "no worker is available";
    var tried = new HashSet<PeerId>();
    for (PeerId id = first == null ? next(tried) : first.id(); id != null; id = next(tried)) {
      try {
        if (first != null && tried.isEmpty()) {
          return call.apply(first);
        }
        ClientWorker worker = connect(id);
        R result = call.apply(worker);
        preferred = worker;
        return result;
      } catch (RuntimeFailure.Unavailable failed) {
        problem =
            "no worker could read the state or change it; %s: %s"
                .formatted(id, failed.getMessage());
        tried.add(id);
      }
    }
    throw StateClientProtocol.unavailable(problem);
  }

  private @Nullable PeerId next(Set<PeerId> tried) {
    return Stream.concat(Stream.ofNullable(current()).map(ClientWorker::id), trusted.stream())
        .filter(each -> !tried.contains(each))
        .findFirst()
        .orElse(null);
  }

  private ClientWorker connect(PeerId id) {
    return Stages.join(
        known.compute(
            id,
            (_, earlier) ->
                earlier == null || earlier.isCompletedExceptionally()
                    ? CompletableFuture.supplyAsync(
                            () -> new ClientWorker(id, calls, requests, session),
                            Thread::startVirtualThread)
                        .exceptionallyCompose(failed ->
                            CompletableFuture.failedStage(ClientWorker.asReadFailure(failed)))
                    : earlier));
  }

  void close() {
    listening.close();
    requests.close();
    calls.close();
  }
}
