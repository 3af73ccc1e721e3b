package io.cusinart.core.submission;

import io.cusinart.api.NodeState;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.Standing;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.ClusterView;
import io.cusinart.core.submission.scheduling.Decision;
import io.cusinart.core.submission.scheduling.Exclusions;
import io.cusinart.core.submission.scheduling.HeldTasks;
import io.cusinart.core.submission.scheduling.LateBinding;
import io.cusinart.core.submission.scheduling.NodeView;
import io.cusinart.core.submission.scheduling.TaskRequest;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Chooses the node for an attempt and the route to its executor. Thread-safe. */
final class AttemptPlacer {

  /** The result of a placement. */
  sealed interface Result {

    /** The attempt goes to this node, over a route that accepts a task of its size. */
    record Placed(Decision.Chosen decision, ExecutorRoute route) implements Result {}

    /** The attempt has an eligible worker, but must wait on the submitter. */
    record Held(TaskRequest request) implements Result {}

    /** No node of the view {@code seen} can run the attempt. */
    record NotPlaced(String reason, ClusterView seen) implements Result {}
  }

  private static final Set<NodeState> COMING = Set.of(NodeState.SUSPECTED, NodeState.JOINING);

  final SubmitterEnvironment environment;
  private final PendingTasks.Dependencies dependencies;
  private final StateSession session;
  final IncompatibleClasses incompatible = new IncompatibleClasses();
  final WorkerWindows windows;
  final ResultSizes resultSizes = new ResultSizes();
  final FailureStreaks failures;
  final LateBinding binding;
  final CrashTracker crashes;
  private volatile Routes routes = Routes.NONE;

  /** Creates a placer without routes. */
  AttemptPlacer(
      PendingTasks.Dependencies dependencies,
      StateSession session,
      SubmitterEnvironment environment) {
    this.environment = environment;
    this.failures = new FailureStreaks(environment::nanoTime);
    this.session = session;
    this.dependencies = dependencies;
    this.windows = new WorkerWindows(dependencies.settings().blockingThreads());
    this.crashes = new CrashTracker(dependencies.views(), failures, environment);
    this.binding =
        new LateBinding(windows, dependencies.outstanding(), dependencies.costs(), failures);
  }

  void updateRoutes(Routes newRoutes) {
    routes = newRoutes;
  }

  /** Forgets a node that has left the cluster for good. */
  void forget(long incarnation) {
    dependencies.outstanding().forget(incarnation);
    dependencies.costs().forget(incarnation);
    incompatible.forget(incarnation);
    windows.forget(incarnation);
    failures.forget(incarnation);
  }

  /** Reserves a part of the chosen worker's window, by run time and by the size of the results. */
  WorkerWindows.Reservation reserve(
      PendingTask entry, Decision.Chosen chosen, HeldTasks.@Nullable Usage usage) {
    boolean trusted =
        !entry.recalled
            && (entry.group == null || !entry.group.awaitsFirstResult())
            && !binding.isDoubtful(entry.task.name(), chosen.node().incarnation());
    WorkerWindows.Reservation reservation = windows.reserve(chosen, entry.lane(), trusted);
    reservation.coverResults(resultSizes.expectedBytes(entry.task.name()) * entry.task.outcomes());
    if (entry.group != null) {
      CopyCredits credits = entry.group.copyCredits;
      if (credits != null) {
        credits.sent(entry, chosen.node().incarnation());
      }
      // Sources that are queued on a worker cannot be passed by the tasks that free their results.
      reservation.coverResults(entry.group.storedBytes());
    }
    if (usage != null) {
      ClusterView view = dependencies.views().view();
      usage.setPoolThreads(
          entry.task.cost().blocking()
              ? view.upCount() * dependencies.settings().blockingThreads()
              : view.processors());
      reservation.countIn(usage);
    }
    return reservation;
  }

  /** Returns whether there are many workers, and none of them has capacity in a lane. */
  boolean areManyAndFull(WorkerWindows.Lane lane) {
    return binding.areManyAndFull(dependencies.views().view(), lane);
  }

  /** Returns the workers that the task avoids if it can. */
  Set<Long> suspectsOf(PendingTask entry) {
    ComputationHealth health = failures.of(entry.task.name());
    return health == null ? Set.of() : health.suspects();
  }

  /** Returns whether the task avoids this worker, because an eligible one has a better record. */
  boolean avoids(PendingTask entry, long incarnation) {
    ComputationHealth health = failures.of(entry.task.name());
    if (health == null) {
      return false;
    }
    Standing standing = health.standing(incarnation);
    return LateBinding.eligible(
            dependencies.views().view(), requestFor(entry, Set.of()), environment.random())
        .stream()
        .anyMatch(node -> standing.isAvoided(health.standing(node.info().incarnation()), false));
  }

  /** Returns whether an eligible worker has neither had nor refused the task. */
  boolean hasUntriedNode(PendingTask entry) {
    Set<Long> tried = entry.machine.triedNodes();
    return LateBinding.eligible(
            dependencies.views().view(), requestFor(entry, tried), environment.random())
        .stream()
        .anyMatch(node -> !tried.contains(node.info().incarnation()));
  }

  /** Returns the origin of an attempt, with the writes that its worker must see. */
  @Nullable Origin originFor(PendingTask entry, Decision.Chosen chosen) {
    Origin origin =
        Origin.withWrites(entry.originFor(chosen.node()), session.tokenFor(entry.group));
    return crashes.mark(entry, origin);
  }

  Routes routes() {
    return routes;
  }

  /**
   * Chooses a node that can be reached.
   *
   * <p>The view may still show a node whose executor has just stopped. Such a node is excluded and
   * the scheduler is asked again, so that a task is rejected only if no other node is left. So is a
   * node whose route is still being opened, but the task then waits instead.
   *
   * @param tried incarnations that are used only if there is no other
   */
  Result findNode(PendingTask entry, Set<Long> tried, LateBinding.Position position) {
    Set<Long> avoid =
        entry.sentAsSuspect || entry.machine.blame().wasLost() ? widen(entry, tried) : tried;
    Set<Long> excluded = avoid;
    boolean opening = false;
    while (true) {
      ClusterView view = dependencies.views().view();
      Decision decision;
      if (entry.immediate || entry.machine.isHedging()) {
        decision = place(view, entry, excluded);
      } else {
        TaskRequest request = requestFor(entry, excluded);
        Optional<Decision> bound =
            binding.place(
                dependencies.scheduler().get(),
                view,
                demandOf(entry, request, position),
                FailureMonitor.fatalFaultsOf(entry),
                environment.random());
        if (bound.isEmpty()) {
          return new Result.Held(opening ? requestFor(entry, avoid) : request);
        }
        decision = bound.get();
      }
      switch (decision) {
        case Decision.NoNode(String reason, _) -> {
          return new Result.NotPlaced(reason, view);
        }
        case Decision.Chosen chosen -> {
          int bytes = entry.requestBytes();
          Optional<ExecutorRoute> route = routes.to(chosen.node().incarnation());
          if (route.isPresent() && route.get().accepts(bytes)) {
            return new Result.Placed(chosen, route.get());
          }
          opening |= route.filter(each -> each.acceptsLater(bytes)).isPresent();
          var more = new HashSet<>(excluded);
          if (!more.add(chosen.node().incarnation())) {
            return opening && !entry.machine.isHedging()
                ? new Result.Held(requestFor(entry, avoid))
                : noRoute(chosen, route.map(each -> each.rejectionReason(bytes)), view);
          }
          excluded = more;
        }
      }
    }
  }

  private Set<Long> widen(PendingTask entry, Set<Long> tried) {
    ClusterView view = dependencies.views().view();
    return crashes.avoidedBy(
        entry, tried, LateBinding.eligible(view, requestFor(entry, tried), environment.random()));
  }

  private LateBinding.Demand demandOf(
      PendingTask entry, TaskRequest request, LateBinding.Position position) {
    LateBinding.Delay delay =
        entry.inputs == null ? LateBinding.Delay.NONE : entry.inputs.delay(environment.nanoTime());
    CopyCredits credits = entry.copyCredits();
    LongPredicate hasCopy =
        credits == null ? null : worker -> credits.allows(entry, worker, environment.nanoTime());
    return new LateBinding.Demand(
        request, entry.lane(), position, entry.recalled, entry.holders, delay, hasCopy);
  }

  private static Result noRoute(Decision.Chosen chosen, Optional<String> why, ClusterView view) {
    return new Result.NotPlaced(
        "no route to node %s: %s"
            .formatted(chosen.node().id(), why.orElse("its executor has just stopped")),
        view);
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

  /**
   * Returns whether a task has lost the workers that it or its map had, so that it should wait for
   * others as a task with a lost attempt does.
   */
  boolean hasLostItsWorkers(PendingTask entry) {
    boolean mapHadWorker =
        entry.group != null && entry.group.isUnderWay() && entry.task.cost().memoryBytes() == 0;
    // An immediate task is meant for one worker, and is held only while its route is opened.
    return ((entry.wasHeld && !entry.immediate) || entry.recalled || mapHadWorker)
        && incompatible.nodesWithoutClassesOf(entry.task).isEmpty();
  }

  /** Describes a task for the scheduler, with the current owner of its key. */
  TaskRequest requestFor(PendingTask entry, Set<Long> avoid) {
    return dependencies.scheduler().get().resolve(describe(entry, avoid));
  }

  private TaskRequest describe(PendingTask entry, Set<Long> avoid) {
    EncodedTask task = entry.task;
    long bytes = task.encodedBytes() + resultSizes.expectedBytes(task.name()) * task.outcomes();
    return new TaskRequest(
        task.name(),
        task.inputBytes(),
        Math.clamp(bytes, 0, Integer.MAX_VALUE),
        task.cost(),
        task.options().target(),
        Optional.empty(),
        new Exclusions(avoid, incompatible.nodesWithoutClassesOf(task)),
        entry.batch == null ? 1 : Math.max(1, entry.batch.pending().count()));
  }

  /** Places a task regardless of the workers' capacity. */
  private Decision place(ClusterView view, PendingTask entry, Set<Long> avoid) {
    return binding.placeNow(
        dependencies.scheduler().get(), view, requestFor(entry, avoid), environment.random());
  }
}
