package io.cusinart.core.submission;

import io.cusinart.api.NodeState;
import io.cusinart.core.scheduling.ClusterView;
import io.cusinart.core.scheduling.Decision;
import io.cusinart.core.scheduling.Exclusions;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.scheduling.TaskRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Chooses the node for an attempt and the route to its executor. Thread-safe. */
final class AttemptPlacer {

  /** The result of a placement. */
  sealed interface Result {

    /** The attempt goes to this node, over a route that accepts a task of its size. */
    record Placed(Decision.Chosen decision, ExecutorRoute route) implements Result {}

    /** No node of the view {@code seen} can run the attempt. */
    record NotPlaced(String reason, ClusterView seen) implements Result {}
  }

  private static final Set<NodeState> COMING = Set.of(NodeState.SUSPECTED, NodeState.JOINING);

  private final PendingTasks.Dependencies dependencies;
  final IncompatibleClasses incompatible = new IncompatibleClasses();
  private final AtomicLong placements = new AtomicLong();
  private volatile Routes routes = Routes.NONE;

  /** Creates a placer without routes. */
  AttemptPlacer(PendingTasks.Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  void updateRoutes(Routes newRoutes) {
    routes = newRoutes;
  }

  /** Forgets a node that has left the cluster for good. */
  void forget(long incarnation) {
    dependencies.outstanding().forget(incarnation);
    dependencies.costs().forget(incarnation);
    incompatible.forget(incarnation);
  }

  Routes routes() {
    return routes;
  }

  /**
   * Chooses a node that can be reached.
   *
   * <p>The view may still show a node whose executor has just stopped. Such a node is excluded and
   * the scheduler is asked again, so that a task is rejected only if no other node is left.
   *
   * @param avoid incarnations that are used only if there is no other
   */
  Result findNode(PendingTask entry, Set<Long> avoid) {
    Set<Long> excluded = avoid;
    while (true) {
      ClusterView view = dependencies.views().view();
      switch (place(view, entry, excluded)) {
        case Decision.NoNode(String reason, _) -> {
          return new Result.NotPlaced(reason, view);
        }
        case Decision.Chosen chosen -> {
          int bytes = entry.task.encodedBytes();
          Optional<ExecutorRoute> route = routes.to(chosen.node().incarnation());
          if (route.isPresent() && route.get().accepts(bytes)) {
            return new Result.Placed(chosen, route.get());
          }
          var more = new HashSet<>(excluded);
          if (!more.add(chosen.node().incarnation())) {
            String why =
                route.map(r -> r.rejectionReason(bytes)).orElse("its executor has just stopped");
            return new Result.NotPlaced(
                "no route to node %s: %s".formatted(chosen.node().id(), why), view);
          }
          excluded = more;
        }
      }
    }
  }

  /**
   * Returns whether a node could run the task once all suspected and joining nodes are up, or once
   * its key has a new owner.
   *
   * @param view the view in which no node was found; a newer view must not be used, because a node
   *     that has come up since then would no longer be joining, although it was not considered
   */
  boolean mayAppear(PendingTask entry, ClusterView view) {
    if (dependencies.scheduler().get().failsOver(entry.task.options().target())) {
      return true;
    }
    List<NodeView> others =
        view.nodes().stream()
            .filter(node -> COMING.contains(node.info().state()))
            .map(AttemptPlacer::asIfUp)
            .toList();
    return !others.isEmpty()
        && place(new ClusterView(others, view.self()), entry, Set.of()) instanceof Decision.Chosen;
  }

  private static NodeView asIfUp(NodeView node) {
    return new NodeView(
        node.info().withState(NodeState.UP), node.load(), node.outstandingAtReportNanos());
  }

  private Decision place(ClusterView view, PendingTask entry, Set<Long> avoid) {
    EncodedTask task = entry.task;
    var request =
        new TaskRequest(
            task.name(),
            task.inputBytes(),
            task.encodedBytes(),
            task.cost(),
            task.options().target(),
            Optional.empty(),
            new Exclusions(avoid, incompatible.nodesWithoutClassesOf(task)),
            entry.batch == null ? 1 : Math.max(1, entry.batch.pending().count()));
    return dependencies
        .scheduler()
        .get()
        .place(
            view,
            request,
            dependencies.outstanding(),
            dependencies.costs(),
            placements.getAndIncrement(),
            ThreadLocalRandom.current());
  }
}
