package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.OutstandingWork;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.Routes;
import io.cusinart.core.submission.routing.SubmitterActor;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The engine's own submitter on a simulated client or worker. This class stands in for its actor:
 * it passes on replies, changes of the membership and time. Not thread-safe.
 */
final class SubmitterNode {

  private static final long WAKE_UP_NANOS = MILLI / 2;

  final ClusterModel cluster;
  final long incarnation;
  final @Nullable ModelWorker home;
  final PendingTasks.Dependencies dependencies;
  final PendingTasks tasks;
  private final ClusterViewBuilder views;
  private final Consumer<Reply> replies;
  private final Map<Long, ModelLink> links = new TreeMap<>();

  /** Creates the submitter of the worker {@code home}, or of a client. */
  SubmitterNode(ClusterModel cluster, long incarnation, @Nullable ModelWorker home) {
    this.cluster = cluster;
    this.incarnation = incarnation;
    this.home = home;
    var outstanding = new OutstandingWork();
    TaskScheduler scheduler = cluster.scheduler;
    this.views = new ClusterViewBuilder(home == null ? new NodeId("client") : home.id, outstanding);
    this.dependencies =
        new PendingTasks.Dependencies(
            incarnation,
            cluster.execution,
            () -> scheduler,
            cluster.costModels.get(),
            outstanding,
            views,
            cluster.moveBudgets.get(),
            cluster.stateMachines);
    this.tasks = new PendingTasks(dependencies, Metrics.NONE, new StateSession(), cluster.clock);
    this.replies = SubmitterActor.newReplyHandler(tasks, views);
    tasks.onDispatchNeeded(() -> runAfter(WAKE_UP_NANOS, tasks::dispatchHeld));
  }

  /** Schedules work of this submitter. */
  void runAfter(long nanos, Runnable action) {
    cluster.clock.after(nanos, () -> cluster.submitterCpu.run(action));
  }

  void receive(Reply reply) {
    cluster.submitterCpu.run(() -> tasks.completeInBatch(() -> replies.accept(reply)));
  }

  void updateMembers(List<ModelWorker> members) {
    cluster.submitterCpu.run(() -> applyMembers(members));
  }

  private void applyMembers(List<ModelWorker> members) {
    members.forEach(
        worker -> links.computeIfAbsent(worker.incarnation, _ -> new ModelLink(this, worker)));
    links.values().removeIf(link -> link.worker.state == NodeState.DOWN);
    tasks.updateRoutes(new Routes(Map.copyOf(links)));
    if (cluster.hasChildren) {
      views.recordChildJvms();
    }
    ClusterViewBuilder.Changes changes =
        views.updateNodes(members.stream().map(this::describe).toList());
    changes.gone().forEach(tasks::workerDied);
    changes.trusted().forEach(tasks::nodeTrusted);
    changes.suspected().forEach(tasks::nodeSuspected);
    changes.draining().forEach(tasks::nodeDraining);
    changes.gone().forEach(tasks::nodeGone);
    for (ModelWorker worker : members) {
      views.updateCapacity(
          new Fact.OfNode(
              worker.incarnation, false, worker.plan.threads(), ModelWorker.HEAP_BYTES));
    }
    tasks.clusterChanged();
  }

  private NodeInfo describe(ModelWorker worker) {
    NodeState state =
        worker.equals(home) && worker.state == NodeState.SUSPECTED ? NodeState.UP : worker.state;
    return new NodeInfo(worker.id, worker.incarnation, "host:1", Set.of(), true, state);
  }

  /**
   * Returns the inputs of the {@linkplain ModelLink#openAttempts open attempts} on live workers.
   */
  List<InputRun> inputsOfOpenAttempts() {
    return inputsOn(ModelWorker::isAlive);
  }

  /** Returns the inputs of the open attempts on the matching workers. */
  List<InputRun> inputsOn(Predicate<ModelWorker> which) {
    return links.values().stream()
        .filter(link -> which.test(link.worker))
        .flatMap(link -> link.openAttempts.values().stream())
        .flatMap(List::stream)
        .toList();
  }

  /** Applies the answers to one round of health checks. */
  void checkHealth() {
    for (ModelLink link : links.values()) {
      ModelWorker worker = link.worker;
      if (worker.isAlive() && worker.state == NodeState.UP) {
        views.recordRoundTrip(worker.incarnation, link.drawDelay() + link.drawDelay());
        if (tasks.tasksOut() > 0) {
          LoadReport load = worker.readLoad();
          cluster.submitterCpu.run(() -> views.updateLoad(load));
        }
      }
    }
  }
}
