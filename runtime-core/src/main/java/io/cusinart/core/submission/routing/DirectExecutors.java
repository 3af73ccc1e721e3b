package io.cusinart.core.submission.routing;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.fallback.ChannelOffer;
import io.cusinart.core.submission.fallback.ExecutorFallback;
import io.cusinart.core.support.mailbox.Mailbox;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The executors that are known from their nodes' profiles, without any message. Used by one actor.
 *
 * <p>A channel is kept only to this node's neighbors, so that a crashed process is noticed at once,
 * and to the workers on the watch list. The other workers count as up without a connection. A task
 * for one of them waits until its channel has opened.
 */
final class DirectExecutors {
  private static final long SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

  private final long self;
  private final PendingTasks submissions;
  private final NodeManager nodes;
  private final RoutingTable routes;
  private final Optional<Mailbox<ChannelSupervisor.Command>> supervisor;
  private final ExecutorFallback fallback;

  /** The request that opens the channel to each executor. */
  private final Map<Long, ChannelSupervisor.OpenChannel> known = new HashMap<>();

  private final Set<Long> wanted = new HashSet<>();
  private Set<Long> neighbors = Set.of();
  private long sweptNanos = System.nanoTime();

  /**
   * Creates an empty set.
   *
   * @param self the incarnation of this node
   * @param supervisor empty if this node has no channels, and finds all executors by the
   *     receptionist
   */
  DirectExecutors(
      long self,
      PendingTasks submissions,
      NodeManager nodes,
      RoutingTable routes,
      Optional<Mailbox<ChannelSupervisor.Command>> supervisor,
      ExecutorFallback fallback) {
    this.self = self;
    this.submissions = submissions;
    this.nodes = nodes;
    this.routes = routes;
    this.supervisor = supervisor;
    this.fallback = fallback;
  }

  /** Returns whether the executor of this incarnation is found by its profile. */
  boolean covers(long incarnation) {
    return supervisor.isPresent()
        && incarnation != self
        && nodes.profileOf(incarnation).isPresent();
  }

  /** Returns whether a channel to the executor is open or being opened. */
  boolean isWanted(long incarnation) {
    return wanted.contains(incarnation);
  }

  /** Adds the executors of new workers, and removes those of workers that are gone. */
  void update(List<NodeInfo> members) {
    var gone = new HashSet<>(known.keySet());
    for (NodeInfo each : members) {
      long incarnation = each.incarnation();
      if (each.state() != NodeState.DOWN
          && !gone.remove(incarnation)
          && each.worker()
          && covers(incarnation)
          && nodes.isUp(incarnation)) {
        add(each);
      }
    }
    for (long incarnation : gone) {
      known.remove(incarnation);
      wanted.remove(incarnation);
      routes.removeExecutor(incarnation);
      tell(new ChannelSupervisor.CloseChannel(incarnation));
    }
    neighbors = nodes.neighborsOf(self);
    updateChannels();
  }

  private void add(NodeInfo worker) {
    long incarnation = worker.incarnation();
    var executor = fallback.find(incarnation);
    var profile = nodes.profileOf(incarnation);
    if (executor.isPresent() && profile.isPresent()) {
      long maxBytes = profile.get().maxMessageBytes();
      known.put(
          incarnation,
          new ChannelSupervisor.OpenChannel(
              incarnation, executor.get(), Optional.of(() -> directOffer(worker, maxBytes))));
      routes.addDirect(incarnation, executor.get());
    }
  }

  /** Returns the offer that a worker makes by its profile. */
  private CompletionStage<ChannelOffer> directOffer(NodeInfo worker, long maxMessageBytes) {
    HostPort at = HostPort.of(worker.address());
    return fallback
        .lookUp(at.host())
        .thenApply(host ->
            new ChannelOffer(
                worker.incarnation(), host, at.port(), ChannelServer.NO_TOKEN, maxMessageBytes));
  }

  /** Opens the channels that are needed now, and closes the others. */
  void updateChannels() {
    known.forEach((incarnation, request) -> {
      if (neighbors.contains(incarnation) || nodes.watchList().contains(incarnation)) {
        if (wanted.add(incarnation)) {
          tell(request);
        }
      } else {
        if (wanted.contains(incarnation)) {
          closeIfIdle(incarnation);
        }
        nodes.enrol(incarnation);
      }
    });
  }

  /**
   * Withdraws the route before it tests for tasks. A task is counted before it reads its route, so
   * either this method sees the task, or the task waits for a new channel.
   */
  private void closeIfIdle(long incarnation) {
    boolean withdrawn = routes.setOpening(incarnation, true);
    if (submissions.idle()) {
      wanted.remove(incarnation);
      routes.removeChannel(incarnation);
      tell(new ChannelSupervisor.CloseChannel(incarnation));
    } else if (withdrawn) {
      routes.setOpening(incarnation, false);
    }
  }

  /** Closes the channels whose lease has ended. Does the work at most once a second. */
  void sweep(long nowNanos) {
    if (nowNanos - sweptNanos >= SWEEP_NANOS) {
      sweptNanos = nowNanos;
      updateChannels();
    }
  }

  /** Sends tasks to an executor's actor, which has answered while no channel can be opened. */
  void onAnswered(long incarnation) {
    if (wanted.contains(incarnation)) {
      routes.setOpening(incarnation, false);
    }
  }

  /** Requests all channels again, after the supervisor has restarted. */
  void reopenChannels() {
    wanted.stream().map(known::get).forEach(this::tell);
  }

  private void tell(ChannelSupervisor.Command command) {
    supervisor.ifPresent(each -> each.tell(command));
  }
}
