package io.cusinart.core.submission;

import static io.cusinart.core.submission.TestNodes.worker;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.TaskId;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskOutcome;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A submitter with workers of one thread and no network. The test supplies their replies. */
abstract class SubmitterFixture {
  static final long A = 1;
  static final long B = 2;
  static final Reply.Pool IDLE = new Reply.Pool(1, 1, 0);

  final List<Request> requests = new ArrayList<>();
  final List<TaskOutcome> outcomes = new ArrayList<>();
  final KernelSettings kernel = NodeSettings.defaults().kernel();
  final OutstandingWork outstanding = new OutstandingWork();
  final ClusterViewBuilder views = new ClusterViewBuilder(new NodeId("client"), outstanding);
  final CostModel costs = CostModel.create(kernel.scheduling());
  TaskScheduler scheduler = TaskScheduler.create(kernel.scheduling());
  final PendingTasks tasks;
  @Nullable TaskGroup group;

  SubmitterFixture() {
    this(SystemEnvironment.INSTANCE);
  }

  SubmitterFixture(SubmitterEnvironment environment) {
    tasks =
        new PendingTasks(
            new PendingTasks.Dependencies(
                9,
                kernel.execution(),
                () -> scheduler,
                costs,
                outstanding,
                views,
                new RetryBudget(0),
                TaskStateMachine::new),
            Metrics.NONE,
            new StateSession(),
            environment);
  }

  void workers(long... incarnations) {
    var routes = new HashMap<Long, ExecutorRoute>();
    LongStream.of(incarnations).forEach(each -> routes.put(each, requests::add));
    tasks.updateRoutes(new Routes(routes));
    views
        .updateNodes(
            routes.keySet().stream().map(each -> worker("w" + each, each, NodeState.UP)).toList())
        .gone()
        .forEach(tasks::nodeGone);
    tasks.clusterChanged();
    tasks.dispatchHeld();
  }

  /** Replaces the workers by some that have this many threads and a heap of 1 GiB. */
  void workers(List<NodeInfo> nodes, int threads) {
    var routes = new HashMap<Long, ExecutorRoute>();
    nodes.forEach(each -> routes.put(each.incarnation(), requests::add));
    tasks.updateRoutes(new Routes(routes));
    views.updateNodes(nodes).gone().forEach(tasks::nodeGone);
    routes
        .keySet()
        .forEach(each -> views.updateCapacity(new Fact.OfNode(each, false, threads, 1L << 30)));
    tasks.clusterChanged();
    tasks.dispatchHeld();
  }

  PendingTask submit(ComputationCost cost, Options options) {
    return submit(cost, options, Set.of());
  }

  PendingTask submit(ComputationCost cost, Options options, Set<NodeId> holders) {
    var task = EncodedTask.single("x", Payload.EMPTY, Payload.EMPTY, cost, options);
    var terms = new PendingTask.Terms(group, 0, holders, null, PendingTask.Start.NORMAL);
    PendingTask entry =
        tasks.createTask(tasks.nextId(task), task, terms, (outcome, _, _) -> outcomes.add(outcome));
    tasks.submitOrReject(entry);
    return entry;
  }

  void submit(int count, Options options) {
    for (int i = 0; i < count; i++) {
      submit(ComputationCost.UNKNOWN, options);
    }
    tasks.dispatchHeld();
  }

  <T> List<T> requests(Class<T> kind) {
    return requests.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  List<AttemptKey> sent() {
    return requests(Request.RunTask.class).stream().map(Request.RunTask::key).toList();
  }

  void completeLast() {
    completeLast(2_000_000_000);
  }

  void completeLast(long runNanos) {
    tasks.attemptEnded(
        sent().getLast(),
        new AttemptResult.Returned(),
        new Reply.Timing(0, runNanos),
        Payload.EMPTY);
    tasks.dispatchHeld();
  }

  void sweepAfter(Duration time) {
    tasks.sweep(System.nanoTime() + time.toNanos());
  }

  void learn(Duration run) {
    for (int i = 0; i < 10; i++) {
      costs.observe("x", 0, ComputationCost.UNKNOWN, A, run.toNanos());
    }
  }

  void report(long worker, Reply.Pool cpu) {
    tasks.capacityReported(
        new Reply.Capacity(new AttemptKey(new TaskId(9, 0), 0, worker), cpu, IDLE));
  }
}
