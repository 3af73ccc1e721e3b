package io.cusinart.benchmarks.placement;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Priority;
import io.cusinart.api.Target;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.internal.placement.ComputationHealth;
import io.cusinart.core.internal.placement.FailureStreaks;
import io.cusinart.core.internal.placement.Lateness;
import io.cusinart.core.scheduling.ClusterView;
import io.cusinart.core.scheduling.CostModel;
import io.cusinart.core.scheduling.Decision;
import io.cusinart.core.scheduling.HeldTasks;
import io.cusinart.core.scheduling.LateBinding;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.scheduling.Outstanding;
import io.cusinart.core.scheduling.RecallPolicy;
import io.cusinart.core.scheduling.TaskRequest;
import io.cusinart.core.scheduling.TaskScheduler;
import io.cusinart.core.scheduling.WorkerWindows;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.SchedulingSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A seeded discrete-event simulation of one {@code mapAll}. The queue, the windows, the strategy,
 * the cost model, the failure streaks and the recall policy are the engine's own; workers, network
 * and time are simulated. Inputs are not batched. Not thread-safe.
 */
public final class JobSimulation {
  private static final long ONE_WAY_NANOS = 500_000;
  private static final long WAKE_UP_NANOS = 500_000;
  private static final long SWEEP_NANOS = 50_000_000;
  private static final long TIME_LIMIT_NANOS = 3_600_000_000_000L;
  private static final int MAX_SLOTS = 64;
  private static final String NAME = "job";
  private static final WorkerWindows.Lane LANE = new WorkerWindows.Lane(false, 0, false);
  private static final HeldTasks.FlowKey FLOW = new HeldTasks.FlowKey(NAME, Priority.NORMAL, LANE);

  /**
   * The result of a job.
   *
   * @param ratioToIdeal its duration divided by its duration with one ideal shared queue
   * @param lostInputs the inputs that have failed or hung because of their worker
   */
  public record Result(double ratioToIdeal, int lostInputs) {}

  private record Event(long nanos, long serial, Runnable action) {}

  private record Sent(
      int task,
      int worker,
      long predictedNanos,
      long sentNanos,
      long transitNanos,
      WorkerWindows.Reservation reservation) {}

  private static final class Node implements Outstanding.Work {
    final Set<Sent> unanswered = new LinkedHashSet<>();
    final Deque<Sent> queue = new ArrayDeque<>();
    long predictedNanos;
    int running;
    int slots = SimulatedJob.THREADS;
    long linkFreeNanos;
    final Set<Sent> overdue = new HashSet<>();

    @Override
    public long nanos() {
      return predictedNanos;
    }

    @Override
    public int tasks() {
      return unanswered.size();
    }
  }

  private final SimulatedJob job;
  private final SplittableRandom random;
  private final List<Node> nodes;
  private final TaskScheduler scheduler;
  private final CostModel costs;
  private final FailureStreaks failures;
  private final LateBinding binding;
  private final WorkerWindows windows = new WorkerWindows(1);
  private final HeldTasks<Integer> held = new HeldTasks<>();
  private final BitSet recalled = new BitSet();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingLong(Event::serial));
  private ClusterView view = ClusterView.EMPTY;
  private long now;
  private long serial;
  private int read;
  private int completed;
  private int lost;
  private boolean dispatchRequested;

  private JobSimulation(SimulatedJob job, long seed) {
    SchedulingSettings settings = NodeSettings.defaults().kernel().scheduling();
    this.job = job;
    this.random = new SplittableRandom(seed);
    this.nodes = Stream.generate(Node::new).limit(job.workers()).toList();
    this.scheduler = TaskScheduler.create(settings);
    this.costs = CostModel.create(settings);
    this.failures = new FailureStreaks(() -> now);
    this.binding = new LateBinding(windows, worker -> nodes.get((int) worker), costs, failures);
  }

  /** Returns the duration of a job divided by its duration with one ideal shared queue. */
  public static double ratioToIdeal(SimulatedJob.Scenario scenario, int workers, long seed) {
    return simulate(scenario, workers, seed).ratioToIdeal();
  }

  /** Runs a job without retries and hedging, which continues after failures. */
  public static Result simulate(SimulatedJob.Scenario scenario, int workers, long seed) {
    SimulatedJob job = SimulatedJob.draw(scenario, workers, seed);
    var simulation = new JobSimulation(job, seed);
    long nanos = simulation.run();
    return new Result((double) nanos / job.idealNanos(), simulation.lost);
  }

  private long run() {
    updateView();
    after(SimulatedJob.EVENT_NANOS, this::updateView);
    sweep();
    while (completed < job.taskNanos().size() && now < TIME_LIMIT_NANOS) {
      Event next = events.remove();
      now = next.nanos();
      next.action().run();
    }
    return now;
  }

  private void after(long nanos, Runnable action) {
    events.add(new Event(now + nanos, serial++, action));
  }

  private void updateView() {
    var up = new ArrayList<NodeView>();
    for (int i = 0; i < job.workers(); i++) {
      if (job.joinNanos(i) <= now) {
        var info = new NodeInfo(new NodeId("w" + i), i, "w:1", Set.of(), true, NodeState.UP);
        var load = new LoadReport(i, SimulatedJob.THREADS, 0, 0, 1, 0, 0, 0, 0, 0, 0, null);
        up.add(new NodeView(info, Optional.of(load), 0));
      }
    }
    view = new ClusterView(up, Optional.empty());
    requestDispatch();
  }

  private ComputationCost costOf(int task) {
    return job.scenario() == SimulatedJob.Scenario.DECLARED
        ? ComputationCost.cpu(Duration.ofNanos(job.taskNanos().get(task)))
        : ComputationCost.UNKNOWN;
  }

  private void hold(int task) {
    long declared = costOf(task).cpuTime().toNanos();
    held.add(
        new HeldTasks.Ticket<>(task, FLOW, (double) Math.max(1, declared), task, declared), now);
  }

  private void requestDispatch() {
    if (!dispatchRequested) {
      dispatchRequested = true;
      after(WAKE_UP_NANOS, this::dispatch);
    }
  }

  private void dispatch() {
    dispatchRequested = false;
    int limit =
        Math.min(job.taskNanos().size(), completed + LateBinding.lookAhead(view.processors()));
    while (read < limit) {
      hold(read++);
    }
    HeldTasks<Integer>.Round round = held.startRound();
    for (var head = round.next(now); head.isPresent(); head = round.next(now)) {
      HeldTasks.Ticket<Integer> ticket = head.get().ticket();
      var request =
          new TaskRequest(
              NAME, 0, job.inputBytes(), costOf(ticket.task()), Target.anywhere(), Set.of());
      var demand =
          new LateBinding.Demand(request, LANE, head.get().position(), recalled.get(ticket.task()));
      if (binding.place(scheduler, view, demand, random).orElse(null)
          instanceof Decision.Chosen chosen) {
        held.dispatched(ticket, chosen.predictedBaseNanos(), now);
        send(ticket.task(), chosen);
      } else {
        round.block(ticket);
      }
    }
  }

  private void send(int task, Decision.Chosen chosen) {
    int worker = (int) chosen.node().incarnation();
    Node node = nodes.get(worker);
    node.linkFreeNanos = Math.max(now, node.linkFreeNanos) + job.transferNanos(worker);
    var sent =
        new Sent(
            task,
            worker,
            chosen.predictedRunNanos(),
            now,
            node.linkFreeNanos - now + 2 * ONE_WAY_NANOS,
            windows.reserve(
                chosen, LANE, !recalled.get(task) && !binding.isDoubtful(NAME, worker)));
    node.unanswered.add(sent);
    node.predictedNanos += sent.predictedNanos();
    after(
        sent.transitNanos() - ONE_WAY_NANOS,
        () -> {
          node.queue.add(sent);
          startNext(node);
        });
  }

  private void startNext(Node node) {
    if (node.running == node.slots || node.queue.isEmpty()) {
      return;
    }
    Sent sent = node.queue.remove();
    node.running++;
    if (job.hangs(sent.worker())) {
      lost++;
      completed++;
      return;
    }
    boolean broken = job.isBroken(sent.worker(), now);
    long runNanos = broken ? 0 : job.runNanos(sent.task(), sent.worker(), now);
    lost += broken ? 1 : 0;
    after(
        runNanos,
        () -> {
          node.running--;
          startNext(node);
          reply(sent, () -> recordEnd(sent, runNanos));
        });
  }

  private void recordEnd(Sent sent, long runNanos) {
    completed++;
    sent.reservation().observeTransit(sent.transitNanos(), job.inputBytes());
    if (runNanos == 0) {
      failures.failed(NAME, sent.worker(), sent.sentNanos(), "failure");
    } else {
      failures.succeeded(NAME, sent.worker(), sent.sentNanos());
      costs.observe(NAME, 0, costOf(sent.task()), sent.worker(), runNanos);
    }
  }

  private void reply(Sent sent, Runnable onSubmitter) {
    Node node = nodes.get(sent.worker());
    after(
        ONE_WAY_NANOS,
        () -> {
          node.unanswered.remove(sent);
          node.predictedNanos -= sent.predictedNanos();
          sent.reservation().release();
          onSubmitter.run();
          requestDispatch();
        });
  }

  private void sweep() {
    growParkedPools();
    windows.ageLinks(now);
    var policy = new RecallPolicy(windows, view);
    for (Node node : nodes) {
      for (Sent sent : node.unanswered) {
        examine(node, sent);
        if (sent.reservation().isPartial()
            && policy.isLate(sent.worker(), now - sent.sentNanos())) {
          sent.reservation().expand();
          after(ONE_WAY_NANOS, () -> recall(node, sent));
        }
      }
    }
    requestDispatch();
    after(SWEEP_NANOS, this::sweep);
  }

  private void growParkedPools() {
    for (int worker = 0; worker < nodes.size(); worker++) {
      if (job.hangs(worker)) {
        Node node = nodes.get(worker);
        node.slots = Math.min(MAX_SLOTS, SimulatedJob.THREADS + 2 * node.running);
        var pool = new WorkerWindows.Pool(node.slots, node.slots - node.running, 0);
        windows.report(worker, pool, pool);
      }
    }
  }

  private void examine(Node node, Sent sent) {
    ComputationCost cost = costOf(sent.task());
    long expectedNanos = costs.predictBaseNanos(NAME, 0, cost) + sent.reservation().transferNanos();
    ComputationHealth health = failures.of(NAME);
    if (costs.isMeasured(NAME, 0, cost)
        && Lateness.of(now - sent.sentNanos(), expectedNanos) != Lateness.IN_TIME) {
      if (node.overdue.add(sent)) {
        failures.overdue(NAME, sent.worker(), sent.sentNanos());
      }
    } else if (health != null) {
      health.running(sent.worker(), sent.sentNanos(), !node.queue.isEmpty(), now);
    }
  }

  private void recall(Node node, Sent sent) {
    if (node.queue.remove(sent)) {
      recalled.set(sent.task());
      reply(sent, () -> hold(sent.task()));
    }
  }
}
