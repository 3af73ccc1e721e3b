package io.cusinart.core.submission;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.scheduling.ClusterView;
import io.cusinart.core.scheduling.CostModel;
import io.cusinart.core.scheduling.Decision;
import io.cusinart.core.scheduling.NodeView;
import io.cusinart.core.scheduling.TaskRequest;
import io.cusinart.core.scheduling.TaskScheduler;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A seeded simulation of one submitter and idle nodes in virtual time. Computations have any cost
 * function and any declaration of it, inputs come in any order of size, and first runs are slow.
 */
final class UnmeasuredSizesSimulation {

  /**
   * The harm done by wrong predictions.
   *
   * @param seed seed of the run
   * @param tasks number of tasks
   * @param rejected tasks that were rejected although they had twice the time they need on an idle
   *     node
   * @param passedIdle tasks that waited long on one node while another had a free processor,
   *     counting only classes whose input size determines the work
   * @param longestQueuedNanos longest time that a task of an unmeasured size counted in a queue
   */
  record Harm(long seed, int tasks, int rejected, int passedIdle, long longestQueuedNanos) {}

  private static final double MILLI = 1e6;
  private static final double MOST_RUN = 2_000 * MILLI;
  private static final double LONG_WAIT = 100 * MILLI;

  /** A class of computations. Its cost in nanoseconds is fixed + slope × size^power. */
  private record Kind(
      String name, double fixed, double slope, int power, double declaredFactor, int form) {

    static Kind random(int number, SplittableRandom random) {
      return new Kind(
          "kind" + number,
          Math.pow(10, random.nextDouble(2, 7)),
          Math.pow(10, random.nextDouble(0, 4)),
          random.nextInt(3),
          Math.pow(10, random.nextDouble(-6, 6)),
          random.nextInt(4));
    }

    double nanos(int size) {
      return Math.min(MOST_RUN, fixed + slope * Math.pow(size, power));
    }

    /**
     * Declares nothing, the true cost times a factor, a constant, or the cost without its fixed
     * part.
     */
    ComputationCost declared(int size) {
      double nanos =
          switch (form) {
            case 0 -> 0;
            case 1 -> nanos(size) * declaredFactor;
            case 2 -> MILLI * declaredFactor;
            default -> slope * Math.pow(size, power);
          };
      return ComputationCost.cpu(Duration.ofNanos((long) nanos));
    }

    boolean hasSize() {
      return name.hashCode() % 2 != 0;
    }

    /** Half of the classes get only a number as input, whose length is the same for every size. */
    Payload input(int size) {
      return hasSize()
          ? new Payload(new byte[size])
          : new Payload(ByteBuffer.allocate(4).putInt(size).array());
    }
  }

  private record Done(double at, EncodedTask task, Decision.Chosen chosen, double nanos) {}

  private final long seed;
  private final SplittableRandom random;
  private final KernelSettings kernel = NodeSettings.defaults().kernel();
  private final CostModel costs = CostModel.create(kernel.scheduling());
  private final TaskScheduler scheduler = TaskScheduler.create(kernel.scheduling());
  private final DeadlineAdmission deadlines = new DeadlineAdmission(costs);
  private final OutstandingWork outstanding = new OutstandingWork();
  private final double[][] free;
  private final ClusterView view;
  private final Set<String> warm = new HashSet<>();
  private final PriorityQueue<Done> running =
      new PriorityQueue<>((one, other) -> Double.compare(one.at(), other.at()));
  private double now;
  private int rejected;
  private int passedIdle;
  private long longestQueued;

  private UnmeasuredSizesSimulation(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
    int processors = random.nextInt(1, 3);
    free = new double[random.nextInt(1, 5)][processors];
    var nodes = new ArrayList<NodeView>();
    for (int i = 0; i < free.length; i++) {
      var id = new NodeId("n" + i);
      var info = new NodeInfo(id, i + 1, "localhost:1", Set.of(), true, NodeState.UP);
      var report = new LoadReport(i + 1, processors, 0, 0, 1 << 30, 0, 0, 0, 0, 0, 0, null);
      nodes.add(new NodeView(info, Optional.of(report), 0));
    }
    view = new ClusterView(nodes, Optional.of(new NodeId("n0")));
  }

  static Harm run(long seed) {
    return new UnmeasuredSizesSimulation(seed).run();
  }

  private Harm run() {
    List<Kind> kinds = new ArrayList<>();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      kinds.add(Kind.random(random.nextInt(1_000), random));
    }
    int tasks = random.nextInt(20, 150);
    double pause = Math.pow(10, random.nextDouble(4, 9));
    for (int i = 0; i < tasks; i++) {
      now += random.nextBoolean() ? 0 : pause * random.nextDouble();
      learnUntilNow();
      int size = (int) Math.pow(10, random.nextDouble(0, 4.5)) - 1;
      submit(kinds.get(random.nextInt(kinds.size())), size);
    }
    return new Harm(seed, tasks, rejected, passedIdle, longestQueued);
  }

  private void learnUntilNow() {
    while (!running.isEmpty() && running.peek().at() <= now) {
      Done done = running.remove();
      long incarnation = done.chosen().node().incarnation();
      outstanding.remove(incarnation, done.chosen().predictedRunNanos());
      new CostRecorder(costs, System.nanoTime())
          .recordRun(done.task(), incarnation, (long) done.nanos(), System.nanoTime());
    }
  }

  private void submit(Kind kind, int size) {
    ComputationCost cost = kind.declared(size);
    EncodedTask task =
        EncodedTask.single(kind.name(), Payload.EMPTY, kind.input(size), cost, Options.DEFAULT);
    var request =
        new TaskRequest(
            kind.name(),
            task.inputBytes(),
            task.encodedBytes(),
            cost,
            Options.DEFAULT.target(),
            Set.of());
    var chosen = (Decision.Chosen) scheduler.place(view, request, outstanding, costs, 0, random);
    double nanos = kind.nanos(size) * Math.exp(0.1 * random.nextGaussian());
    if (deadlines.check(task, chosen, (long) (2 * nanos), 0).isPresent()) {
      rejected++;
    }
    if (!costs.isMeasured(kind.name(), task.inputBytes(), cost)) {
      longestQueued = Math.max(longestQueued, chosen.queuedRunNanos());
    }
    start(task, chosen, nanos, kind.hasSize());
  }

  private void start(EncodedTask task, Decision.Chosen chosen, double warmNanos, boolean counts) {
    int node = (int) chosen.node().incarnation() - 1;
    Arrays.sort(free[node]);
    boolean otherIsIdle =
        Arrays.stream(free).anyMatch(each -> Arrays.stream(each).min().orElse(0) <= now);
    if (counts && free[node][0] - now > LONG_WAIT && otherIsIdle) {
      passedIdle++;
    }
    double cold = warm.add(task.name() + node) ? Math.pow(10, random.nextDouble(6, 8.7)) : 0;
    double nanos = warmNanos + cold;
    free[node][0] = Math.max(now, free[node][0]) + nanos;
    outstanding.add(chosen.node().incarnation(), chosen.predictedRunNanos());
    running.add(new Done(free[node][0], task, chosen, nanos));
  }
}
