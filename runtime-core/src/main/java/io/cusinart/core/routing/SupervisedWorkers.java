package io.cusinart.core.routing;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.internal.monitoring.SupervisorRole;
import io.cusinart.core.internal.placement.WorkerDeath;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Notices when the process of a supervised worker ends, and looks for its exit status. A worker
 * that falls silent is not reported, because a crash closes its sockets. Used by one actor.
 */
final class SupervisedWorkers {

  /** The exit statuses after SIGKILL and SIGTERM. */
  private static final Set<Integer> KILLED = Set.of(137, 143);

  private static final Duration READ_INTERVAL = Duration.ofMillis(20);
  private static final int MAX_READS = 500;

  private record Worker(NodeInfo info, SupervisorRole role) {}

  private final NodeManager nodes;
  private final Map<Long, Worker> alive = new HashMap<>();
  private Map<Long, NodeState> states = Map.of();

  SupervisedWorkers(NodeManager nodes) {
    this.nodes = nodes;
  }

  /** Returns the deaths that this list of the nodes shows for the first time. */
  List<WorkerDeath> update(List<NodeInfo> list) {
    var next = new HashMap<Long, NodeState>();
    list.forEach(node -> next.put(node.incarnation(), node.state()));
    var deaths = new ArrayList<WorkerDeath>();
    for (Worker worker : List.copyOf(alive.values())) {
      long incarnation = worker.info().incarnation();
      NodeState state = next.getOrDefault(incarnation, NodeState.DOWN);
      boolean ended = hasEnded(incarnation, state);
      if (ended) {
        deaths.add(
            new WorkerDeath(worker.info().id(), incarnation, !worker.role().exitFile().isEmpty()));
        findCause(deaths.getLast(), worker.role(), 0);
      }
      if (ended || state == NodeState.DOWN || state == NodeState.DRAINING) {
        alive.remove(incarnation);
      }
    }
    for (var node : nodes.snapshot()) {
      long incarnation = node.info().incarnation();
      if (next.get(incarnation) == NodeState.UP && states.get(incarnation) != NodeState.UP) {
        SupervisorRole.of(node.roles())
            .ifPresent(role -> alive.put(incarnation, new Worker(node.info(), role)));
      }
    }
    states = next;
    return deaths;
  }

  /** The other workers may confirm a death before this node has noticed anything. */
  private boolean hasEnded(long incarnation, NodeState state) {
    boolean wasUp = states.get(incarnation) == NodeState.UP && nodes.isCurrent();
    return switch (state) {
      // The registry is ahead of the list, and may have forgotten the worker with its suspicions.
      case SUSPECTED ->
          nodes.suspicionsOf(incarnation).contains(Suspicion.DISCONNECTED)
              || (wasUp && !nodes.isMember(incarnation));
      case DOWN -> wasUp;
      case JOINING, UP, DRAINING -> false;
    };
  }

  /** Polls the exit file on other threads, because the supervisor may not have written it yet. */
  private static void findCause(WorkerDeath death, SupervisorRole role, int reads) {
    if (role.exitFile().isEmpty() || reads == MAX_READS) {
      return;
    }
    long delayMillis = reads == 0 ? 0 : READ_INTERVAL.toMillis();
    CompletableFuture.delayedExecutor(
            delayMillis, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
        .execute(() -> {
          OptionalInt status = role.readExitStatus();
          if (status.isEmpty()) {
            findCause(death, role, reads + 1);
          } else {
            boolean killed = KILLED.contains(status.getAsInt());
            death.recordCause(killed ? WorkerDeath.Cause.KILLED : WorkerDeath.Cause.CRASHED);
          }
        });
  }
}
