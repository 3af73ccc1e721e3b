package io.cusinart.core.node.restarts;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeState;
import io.cusinart.core.node.restarts.RestartMessage.Claim;
import io.cusinart.core.node.restarts.RestartMessage.Release;
import io.cusinart.core.node.restarts.RestartMessage.Verdict;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Collects the {@linkplain RestartPermit permits} for this worker's restart, and grants its own to
 * others. Thread-safe, but a worker makes only one claim or release at a time.
 */
final class RestartTurns {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final KernelServices node;
  private final RestartHistory history;
  private final Function<NodeId, Optional<String>> needFor;
  private final RestartPermit permit = new RestartPermit();
  private final AtomicLong round = new AtomicLong();
  private final Queue<PeerId> asked = new ConcurrentLinkedQueue<>();
  private final PeerClient<RestartMessage, Verdict> peers;
  private volatile boolean ready;

  /**
   * Takes part in the protocol.
   *
   * @param needFor returns the reason why this worker cannot spare the given one
   */
  RestartTurns(
      KernelServices node, RestartHistory history, Function<NodeId, Optional<String>> needFor) {
    this.node = node;
    this.history = history;
    this.needFor = needFor;
    this.peers =
        node.peers().register(RestartMessage.PROTOCOL, PeerHandler.blocking(this::replyTo));
  }

  /**
   * Notes whether this worker needs only its turn to restart. If so, it preempts a worker that
   * waits for tasks, which may take days.
   */
  void setReady(boolean newReady) {
    ready = newReady;
  }

  /** Returns the worker that has left with this worker's permit, or is leaving with it. */
  Optional<PeerId> findAwaited() {
    MembershipView view = node.membership().now();
    return permit
        .findHolder(view, node.scheduler().nanoTime())
        .filter(holder ->
            view.nodes().stream()
                .noneMatch(each ->
                    each.incarnation() == holder.incarnation() && each.state() == NodeState.UP));
  }

  /**
   * Claims all permits. The worker with the first name is asked before the others, so that
   * competing claims do not each get a part of the permits.
   *
   * @param announced the restart that follows if this claim succeeds
   * @return the reason why it is not this worker's turn
   */
  CompletionStage<Optional<String>> claim(Optional<RestartHistory.Entry> announced) {
    WorkerRoll roll = WorkerRoll.of(node.membership().now());
    Optional<String> obstacle =
        findAwaited().map(RestartTurns::describeHolder).or(roll::findAbsence);
    if (obstacle.isPresent()) {
      return CompletableFuture.completedStage(obstacle);
    }
    List<RestartHistory.Entry> entries =
        announced
            .map(own -> Stream.concat(history.entries().stream(), Stream.of(own)).toList())
            .orElse(List.of());
    var claim = new Claim(round.incrementAndGet(), roll.checksum(), entries);
    List<PeerId> workers = roll.workers().stream().map(PeerId::of).toList();
    return askAll(workers.subList(0, 1), claim)
        .thenCompose(refusal ->
            refusal.isPresent()
                ? CompletableFuture.completedStage(refusal)
                : askAll(workers.subList(1, workers.size()), claim));
  }

  private CompletionStage<Optional<String>> askAll(List<PeerId> workers, Claim claim) {
    CompletionStage<Optional<String>> refusal = CompletableFuture.completedStage(Optional.empty());
    for (PeerId worker : workers) {
      if (!asked.contains(worker)) {
        asked.add(worker);
      }
      refusal =
          refusal.thenCombine(
              call(worker, claim),
              (earlier, verdict) -> {
                history.merge(verdict.history());
                return earlier.or(
                    () -> Optional.of(verdict.refusal()).filter(text -> !text.isEmpty()));
              });
    }
    return refusal;
  }

  /** Returns the permits that this worker may hold. */
  void release() {
    var release = new Release(round.get());
    for (PeerId worker = asked.poll(); worker != null; worker = asked.poll()) {
      var _ = call(worker, release);
    }
  }

  private CompletionStage<Verdict> call(PeerId worker, RestartMessage message) {
    if (worker.equals(node.membership().now().self())) {
      return CompletableFuture.completedStage(replyTo(worker, message));
    }
    return peers
        .call(worker, message, TIMEOUT)
        .exceptionally(_ -> Verdict.of(worker + " does not reply"));
  }

  private Verdict replyTo(PeerId from, RestartMessage message) {
    return switch (message) {
      case Claim claim -> judge(from, claim);
      case Release release -> {
        permit.release(from, release.round());
        yield Verdict.of("");
      }
    };
  }

  private Verdict judge(PeerId from, Claim claim) {
    MembershipView view = node.membership().now();
    WorkerRoll roll = WorkerRoll.of(view);
    if (roll.checksum() != claim.workers()
        || roll.workers().stream().map(PeerId::of).noneMatch(from::equals)) {
      return Verdict.of(view.self() + " sees other workers");
    }
    // Only the last claim before an exit has a history.
    if (ready
        && claim.history().isEmpty()
        && permit.isPreemptible(from, node.scheduler().nanoTime())) {
      return Verdict.of(describeHolder(view.self()));
    }
    history.merge(claim.history());
    return needFor
        .apply(from.id())
        .or(() ->
            permit
                .claim(from, claim.round(), view, node.scheduler().nanoTime())
                .map(RestartTurns::describeHolder))
        .map(Verdict::of)
        .orElseGet(() -> new Verdict("", history.find(from.id().value()).stream().toList()));
  }

  private static String describeHolder(PeerId holder) {
    return holder + " restarts first";
  }
}
