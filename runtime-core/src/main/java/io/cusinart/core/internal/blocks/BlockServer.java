package io.cusinart.core.internal.blocks;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockProtocol.Answer;
import io.cusinart.core.internal.blocks.BlockProtocol.Call;
import io.cusinart.core.internal.blocks.BlockProtocol.Data;
import io.cusinart.core.internal.blocks.BlockProtocol.Measure;
import io.cusinart.core.internal.blocks.BlockProtocol.Position;
import io.cusinart.core.internal.blocks.BlockProtocol.Read;
import io.cusinart.core.internal.blocks.BlockProtocol.Recomputing;
import io.cusinart.core.internal.blocks.BlockProtocol.Reconcile;
import io.cusinart.core.internal.blocks.BlockProtocol.Release;
import io.cusinart.core.internal.blocks.BlockProtocol.Runs;
import io.cusinart.core.internal.blocks.BlockProtocol.Slice;
import io.cusinart.core.internal.blocks.BlockProtocol.Usage;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Answers the calls of other nodes, and deletes the results whose owners have left or no longer
 * need them. Thread-safe.
 *
 * <p>A node records at most ten {@code recompute} events in 10 s for its own results. Those of a
 * client are also recorded by the workers.
 */
final class BlockServer {

  private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(30);
  private static final Duration RELEASE_DELAY = Duration.ofMillis(10);
  private static final String EVENT = "recompute";
  private static final int MAX_EVENT_CHARS = 500;

  private final KernelServices kernel;
  private final BlockStore store;
  private final Supplier<BlockUsage> usage;
  private final PeerClient<Call, Answer> client;
  private final ReleaseBatcher releases;
  private volatile Predicate<TaskId> needed = _ -> true;

  /** Used by one call of the listener at a time. */
  private Set<Long> members = Set.of();

  /** The owners that were not members at the last reconciliation. Guarded by this object. */
  private Set<Long> unknownOwners = Set.of();

  BlockServer(KernelServices kernel, BlockStore store, Supplier<BlockUsage> usage) {
    this.kernel = kernel;
    this.store = store;
    this.usage = usage;
    this.client =
        kernel.peers().register(BlockProtocol.PROTOCOL, PeerHandler.blocking(this::answer));
    this.releases =
        new ReleaseBatcher(
            flush -> kernel.scheduler().after(RELEASE_DELAY, flush),
            (holder, runs) -> client.call(holder, new Release(runs)));
    var _ = kernel.membership().onChange(this::onMembership);
    reconcileLater();
  }

  PeerClient<Call, Answer> client() {
    return client;
  }

  /** Sets the test whether this node, as their owner, still needs the results of a task. */
  void answerForOwner(Predicate<TaskId> isNeeded) {
    needed = isNeeded;
  }

  private Answer answer(PeerId from, Call call) {
    return switch (call) {
      case Read(List<Position> parts) -> read(parts);
      case Release(List<TaskId> runs) -> {
        runs.stream().filter(run -> run.submitter() == from.incarnation()).forEach(store::release);
        yield new Runs(List.of());
      }
      case Reconcile(List<TaskId> runs) -> new Runs(runs.stream().filter(needed.negate()).toList());
      case Recomputing(String text) -> {
        kernel.recordEvent(EVENT, HealthIssue.oneLine(from + ": " + text, MAX_EVENT_CHARS));
        yield new Runs(List.of());
      }
      case Measure _ -> new Usage(usage.get());
    };
  }

  private Data read(List<Position> parts) {
    var slices = new ArrayList<Slice>();
    int room = BlockProtocol.REPLY_BYTES;
    for (int i = 0; i < parts.size() && room > 0; i++) {
      slices.add(Slice.of(read(parts.get(i), room)));
      room -= slices.getLast().bytes().length;
    }
    return new Data(slices);
  }

  private List<BlockStore.Piece> read(Position position, int bytes) {
    StoredValue value = store.pin(position.key());
    if (value == null) {
      return List.of();
    }
    try {
      return store.read(value, value.indexOf(position.key()), position.chunk(), bytes);
    } catch (RuntimeFailure.Corrupt _) {
      return List.of();
    } finally {
      store.unpin(value);
    }
  }

  /** Tells a node to delete results. If the call is lost, the node's next reconciliation does. */
  void release(PeerId holder, List<TaskId> runs) {
    if (holder.id().equals(kernel.membership().now().self().id())) {
      runs.forEach(store::release);
    } else {
      releases.add(holder, runs);
    }
  }

  /** Records a recomputation as an event. A client tells the workers, since operators ask those. */
  void recordRecomputation(String text) {
    kernel.recordEvent(EVENT, HealthIssue.oneLine(text, MAX_EVENT_CHARS));
    MembershipView view = kernel.membership().now();
    if (view.nodes().stream()
        .anyMatch(node -> !node.worker() && PeerId.of(node).equals(view.self()))) {
      var _ = client.broadcast(new Recomputing(text));
    }
  }

  private static List<List<TaskId>> pagesOf(List<TaskId> runs) {
    return runs.stream().gather(Gatherers.windowFixed(BlockProtocol.MAX_ENTRIES)).toList();
  }

  private void onMembership(MembershipView view) {
    Set<Long> now =
        view.nodes().stream()
            .filter(node -> view.joined() && node.state() != NodeState.DOWN)
            .map(NodeInfo::incarnation)
            .collect(Collectors.toSet());
    Set<Long> gone =
        members.stream().filter(each -> !now.contains(each)).collect(Collectors.toSet());
    members = now;
    if (!gone.isEmpty()) {
      kernel
          .scheduler()
          .execute(() ->
              store.runs().stream()
                  .filter(run -> gone.contains(run.submitter()))
                  .forEach(store::release));
    }
  }

  private void reconcileLater() {
    var _ =
        kernel
            .scheduler()
            .after(
                RECONCILE_INTERVAL,
                () -> {
                  reconcileLater();
                  reconcile();
                });
  }

  /** Asks the owners of all stored results which of them they no longer need. */
  synchronized void reconcile() {
    Set<Long> unknownBefore = unknownOwners;
    unknownOwners = new HashSet<>();
    MembershipView view = kernel.membership().now();
    store.runs().stream()
        .collect(Collectors.groupingBy(TaskId::submitter))
        .forEach((owner, runs) -> {
          Optional<PeerId> member = view.member(owner);
          if (member.isEmpty()) {
            // The task of a new member may arrive before the news that it has joined.
            unknownOwners.add(owner);
            runs.stream().filter(_ -> unknownBefore.contains(owner)).forEach(store::release);
          } else if (member.get().equals(view.self())) {
            runs.stream().filter(needed.negate()).forEach(store::release);
          } else {
            pagesOf(runs).forEach(page -> reconcile(member.get(), page));
          }
        });
  }

  private void reconcile(PeerId owner, List<TaskId> runs) {
    var _ =
        client
            .call(owner, new Reconcile(runs))
            .thenAccept(answer -> {
              if (answer instanceof Runs(List<TaskId> unneeded)) {
                unneeded.stream()
                    .filter(run -> run.submitter() == owner.incarnation())
                    .forEach(store::release);
              }
            });
  }
}
