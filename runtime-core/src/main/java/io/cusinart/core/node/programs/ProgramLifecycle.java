package io.cusinart.core.node.programs;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.leases.ThinClients;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * The worker's side of {@link ProgramMessage#PROTOCOL}: it learns when a program has ended, and
 * keeps the environment of each program until it is told to forget it. Thread-safe.
 *
 * <p>A program that closes says so itself, which is earlier than the membership shows it. Any other
 * has ended when it is no longer a member.
 */
final class ProgramLifecycle {

  private record Warned(long program, String kind) {}

  private final KernelServices kernel;
  private final LongConsumer onEnded;
  private final ReceivedWarnings warnings = new ReceivedWarnings();
  private final Set<Warned> warned = ConcurrentHashMap.newKeySet();
  private final PeerClient<ProgramMessage, ProgramMessage> programs;
  private final Map<Long, CompletableFuture<ProgramEnvironment>> environments =
      new ConcurrentHashMap<>();

  /** Used only by the listener of the membership. */
  private Set<Long> members = Set.of();

  /**
   * Starts to follow the programs.
   *
   * @param onEnded is called once or twice with the incarnation of each; it must not block
   */
  ProgramLifecycle(KernelServices kernel, LongConsumer onEnded) {
    this.kernel = kernel;
    this.onEnded = onEnded;
    this.programs = kernel.peers().register(ProgramMessage.PROTOCOL, this::onRequest);
    var _ = kernel.membership().onChange(this::onMembership);
  }

  private CompletionStage<ProgramMessage> onRequest(PeerId from, ProgramMessage request) {
    if (request instanceof ProgramMessage.Warning warning) {
      warnings.log(from, warning);
      return CompletableFuture.completedStage(request);
    }
    if (request instanceof ProgramMessage.GetKeptEnvironment(long program)) {
      ProgramEnvironment kept =
          findFetched(program).orElseThrow(() -> unavailable("it is not a member of the cluster"));
      return CompletableFuture.completedStage(
          new ProgramMessage.Environment(kept.variables(), kept.properties()));
    }
    if (!(request instanceof ProgramMessage.Ended)) {
      throw new RuntimeFailure.Invalid("a worker does not answer this request");
    }
    onEnded.accept(from.incarnation());
    return CompletableFuture.completedStage(request);
  }

  private void onMembership(MembershipView view) {
    // A worker that was removed knows no members, although their programs may still run.
    if (view.joined()) {
      Set<Long> now =
          view.nodes().stream()
              .filter(node -> node.state() != NodeState.DOWN)
              .map(NodeInfo::incarnation)
              .collect(Collectors.toSet());
      members.stream().filter(each -> !now.contains(each)).forEach(onEnded::accept);
      members = now;
    }
  }

  /**
   * Sends the first warning of a kind to a program, which may run in this worker. It may be lost.
   */
  void warn(long program, String kind, String text) {
    var warning = new ProgramMessage.Warning(kind, text);
    MembershipView view = kernel.membership().now();
    if (program == view.self().incarnation()) {
      warnings.log(view.self(), warning);
    } else {
      var _ =
          view.member(program)
              .filter(_ -> warned.add(new Warned(program, kind)))
              .map(peer -> programs.call(peer, warning));
    }
  }

  /** Forgets an ended program. */
  void forget(long program) {
    environments.remove(program);
    warned.removeIf(each -> each.program() == program);
  }

  /**
   * Returns the environment of a client. Blocks during the first call for it.
   *
   * @param keeper that of the task, whose worker is asked if the client has left
   * @throws RuntimeFailure.Unavailable if the client does not answer
   */
  ProgramEnvironment environmentOf(long program, Optional<Keeper> keeper) {
    return ThinClients.callPatiently(kernel, program, () -> awaitEnvironment(program, keeper));
  }

  /** Returns the environment of a client, or an empty one unless it has arrived. */
  ProgramEnvironment fetchedEnvironmentOf(long program) {
    return findFetched(program).orElse(ProgramEnvironment.EMPTY);
  }

  private Optional<ProgramEnvironment> findFetched(long program) {
    return Optional.ofNullable(environments.get(program))
        .filter(reply -> reply.state() == Future.State.SUCCESS)
        .map(CompletableFuture::resultNow);
  }

  private ProgramEnvironment awaitEnvironment(long program, Optional<Keeper> keeper) {
    CompletableFuture<ProgramEnvironment> reply =
        environments.computeIfAbsent(program, _ -> fetch(program, keeper));
    try {
      return Stages.join(reply);
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failed) {
      environments.remove(program, reply);
      throw unavailable(String.valueOf(failed.getMessage()));
    }
  }

  private CompletableFuture<ProgramEnvironment> fetch(long program, Optional<Keeper> keeper) {
    MembershipView view = kernel.membership().now();
    return view.member(program)
        .map(client -> programs.call(client, new ProgramMessage.GetEnvironment()))
        .or(() ->
            keeper
                .flatMap(each -> view.member(each.worker()))
                .map(host -> programs.call(host, new ProgramMessage.GetKeptEnvironment(program))))
        .orElseThrow(() -> unavailable("it is not a member of the cluster"))
        .thenApply(ProgramMessage.Environment.class::cast)
        .thenApply(reply -> new ProgramEnvironment(reply.variables(), reply.properties()))
        .toCompletableFuture();
  }

  private static RuntimeFailure unavailable(String reason) {
    return new RuntimeFailure.Unavailable(
        "the environment cannot be fetched from the program: " + reason, Duration.ofSeconds(1));
  }
}
