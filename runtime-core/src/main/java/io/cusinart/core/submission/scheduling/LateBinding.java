package io.cusinart.core.submission.scheduling;

import io.cusinart.api.NodeId;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.ComputationHealth;
import io.cusinart.core.submission.placement.FailureStreaks;
import io.cusinart.core.submission.placement.Standing;
import io.cusinart.core.submission.scheduling.WorkerWindows.Lane;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a task is bound to a worker now or stays on its submitter. Thread-safe.
 *
 * <p>The strategy chooses among the eligible workers whose {@linkplain WorkerWindows window} has
 * capacity. A task is held if there is none, so that it can go to whichever worker is free first,
 * including one that has not joined yet. The cost-aware strategy also holds a task back from a slow
 * or distant worker if faster ones would finish it sooner, together with all tasks behind it.
 *
 * <p>Workers on which the computation fails or hangs are left out, see {@link Avoidance}.
 *
 * <p>A task that declares memory prefers the workers where it fits beside the submitter's other
 * tasks, and among these the ones that report enough free heap. On any other, it waits in the
 * queue.
 *
 * <p>A task whose shared results are on busy workers waits for them. Another worker takes it only
 * if both have waited for as long as fetching the results would take, plus a margin (delay
 * scheduling; Zaharia et al., EuroSys 2010).
 *
 * <p>The technique is the late binding of Ousterhout et al., "Sparrow: Distributed, Low Latency
 * Scheduling" (SOSP 2013), with windows in place of reservations on the workers.
 */
public final class LateBinding {
  /** Ratio of run times from which a worker counts as slower. Smaller ratios are often noise. */
  private static final double SLOWER = 1.75;

  /** Ratio to the average run time up to which a worker is not compared with all others. */
  private static final double AVERAGE = 1.25;

  /**
   * The wait for a busy holder beyond the time of a fetch, as a multiple of that time. Without it,
   * a garbage collection or a compilation on the holder would move data that is used again.
   */
  private static final int MARGIN_FACTOR = 4;

  private static final long MAX_MARGIN_NANOS = 1_000_000_000;

  /** Time in transit from which a task may wait for a nearer worker without a known run time. */
  private static final long SLOW_LINK_NANOS = 500_000_000;

  /** The number of workers that are examined on a large cluster for each one that has capacity. */
  private static final int FULL_PER_OPEN = 8;

  /** The number of tasks or batches that a map may have in flight on any cluster. */
  public static final int MIN_LOOK_AHEAD = 1_024;

  /**
   * The position of a task in the submitter's queue.
   *
   * @param first whether it is the task's turn; otherwise it is only checked for an eligible worker
   * @param workBehind the work that waits behind it, in multiples of its own
   * @param stalledNanos time since its queue last advanced
   * @param holdersOnly whether it is offered only to the nodes that have its data
   */
  public record Position(boolean first, double workBehind, long stalledNanos, boolean holdersOnly) {

    /** Creates the position of a task that any worker may take. */
    public Position(boolean first, double workBehind, long stalledNanos) {
      this(first, workBehind, stalledNanos, false);
    }

    /** Returns this position for an offer to the nodes that have the task's data. */
    public Position forHolders() {
      return new Position(first, workBehind, stalledNanos, true);
    }

    /** The position of a task that arrives while no other waits. */
    public static final Position ALONE = new Position(true, 0, 0);

    /** The position of a task that must wait for its turn. */
    public static final Position BEHIND = new Position(false, 0, 0);
  }

  /**
   * The wait of a task for the busy holders of its shared results.
   *
   * @param bytes the bytes that another worker would have to fetch in addition
   * @param readyNanos the time since which all the results exist
   */
  public record Delay(long bytes, long readyNanos, long nowNanos) {

    /** The delay of a task that any free worker may take. */
    public static final Delay NONE = new Delay(0, 0, 0);

    /** Fetching less costs about as much as holding a task and placing it again. */
    private static final long MIN_BYTES = 128 * 1_024;

    /** Returns whether the task waits at all. */
    public boolean applies() {
      return bytes >= MIN_BYTES;
    }
  }

  /**
   * A task to be bound.
   *
   * @param recalled whether it was recalled from a worker's queue, so that it prefers idle workers
   * @param holders the nodes that have its data, which it prefers; empty if it has none
   * @param delay its wait for busy holders
   * @param hasCopy tests if an incarnation may have a copy of its captures for it; null if all do
   */
  public record Demand(
      TaskRequest request,
      Lane lane,
      Position position,
      boolean recalled,
      Set<NodeId> holders,
      Delay delay,
      @Nullable LongPredicate hasCopy) {

    /** Creates the demand of a task that does not wait for its holders. */
    public Demand(
        TaskRequest request, Lane lane, Position position, boolean recalled, Set<NodeId> holders) {
      this(request, lane, position, recalled, holders, Delay.NONE, null);
    }

    /** Creates the demand of a task that prefers no node. */
    public Demand(TaskRequest request, Lane lane, Position position, boolean recalled) {
      this(request, lane, position, recalled, Set.of());
    }
  }

  /** Candidates that are either a sample of the eligible workers, or all of them. */
  private record Draw(Candidates candidates, boolean sample) {}

  private final WorkerWindows windows;
  private final Outstanding outstanding;
  private final CostModel costs;
  private final FailureStreaks failures;
  private final AtomicLong turns = new AtomicLong();
  private final AtomicLong immediateTurns = new AtomicLong();

  /** The computation that has last been held by its {@link GrowthLimit}. */
  private volatile String limited = "";

  /** Creates the policy of a submitter that records no failures. */
  public LateBinding(WorkerWindows windows, Outstanding outstanding, CostModel costs) {
    this(windows, outstanding, costs, new FailureStreaks(() -> 0));
  }

  /** Creates the policy of one submitter. */
  public LateBinding(
      WorkerWindows windows, Outstanding outstanding, CostModel costs, FailureStreaks failures) {
    this.windows = windows;
    this.outstanding = outstanding;
    this.costs = costs;
    this.failures = failures;
  }

  /**
   * Places a task, whose request must be {@linkplain TaskScheduler#resolve resolved}. Returns empty
   * if it has an eligible worker but must be held.
   */
  public Optional<Decision> place(
      TaskScheduler scheduler, ClusterView view, Demand demand, RandomGenerator random) {
    return place(scheduler, view, demand, Set.of(), random);
  }

  /**
   * Places a task whose whole job ends at the {@code fatal} faults, so that it is seldom a probe.
   */
  public Optional<Decision> place(
      TaskScheduler scheduler,
      ClusterView view,
      Demand demand,
      Set<AvoidedNode.Kind> fatal,
      RandomGenerator random) {
    TaskRequest request = demand.request();
    boolean all =
        scheduler.wantsAll()
            || demand.recalled()
            || !demand.holders().isEmpty()
            || request.cost().memoryBytes() > 0;
    Candidates drawn = Candidates.draw(view, request, all, random);
    if (drawn.nodes().isEmpty()) {
      return Optional.of(scheduler.noNode(view, request));
    }
    if (!demand.position().first()) {
      return Optional.empty();
    }
    boolean sample = !all && view.upCount() > Candidates.ALL_UP_TO;
    Optional<Decision> decision =
        placeOrProbe(new Draw(drawn, sample), scheduler, view, demand, fatal, random);
    return decision.isPresent() || !sample
        ? decision
        : placeOrProbe(
            new Draw(drawAll(view, demand, random), false), scheduler, view, demand, fatal, random);
  }

  /**
   * Returns all eligible workers. Of many, it leaves out the full ones, except for enough healthy
   * ones to show {@link Avoidance} that waiting is worthwhile.
   */
  private Candidates drawAll(ClusterView view, Demand demand, RandomGenerator random) {
    TaskRequest request = demand.request();
    Lane lane = demand.lane();
    if (Candidates.areMany(view, request)) {
      List<NodeView> open = windows.withCapacity(view, lane);
      ComputationHealth health = failures.of(request.computation());
      if (health == null) {
        return new Candidates(open, false);
      }
      int examined = FULL_PER_OPEN * (open.size() + 1);
      if (examined < view.upCount()) {
        List<NodeView> full =
            Candidates.evenlySpaced(view, examined)
                .filter(node -> !windows.hasCapacity(node, lane))
                .filter(node -> health.standing(node.info().incarnation()) == Standing.HEALTHY)
                .toList();
        if (full.size() > open.size()) {
          return new Candidates(Stream.concat(open.stream(), full.stream()).toList(), false);
        }
      }
    }
    return Candidates.draw(view, request, true, random);
  }

  /** Returns whether there are many workers, and none of them has capacity in a lane. */
  public boolean areManyAndFull(ClusterView view, Lane lane) {
    return view.upCount() > Candidates.VISITED_UP_TO && windows.withCapacity(view, lane).isEmpty();
  }

  /** Returns all workers that are eligible for a resolved task. */
  public static List<NodeView> eligible(
      ClusterView view, TaskRequest request, RandomGenerator random) {
    return Candidates.draw(view, request, true, random).nodes();
  }

  /** Places a resolved task regardless of the workers' capacity. */
  public Decision placeNow(
      TaskScheduler scheduler, ClusterView view, TaskRequest request, RandomGenerator random) {
    ComputationHealth health = failures.of(request.computation());
    Candidates drawn =
        Candidates.draw(view, request, scheduler.wantsAll() || health != null, random);
    if (drawn.nodes().isEmpty()) {
      return scheduler.noNode(view, request);
    }
    if (health != null) {
      drawn = new Avoidance(health, request, drawn, false, failures.nowNanos()).safest();
    }
    return scheduler.chooseAmong(
        view,
        drawn.preferringFreeHeap(request),
        ExpectedRun.of(request, costs, windows),
        outstanding,
        immediateTurns.getAndIncrement(),
        random);
  }

  /** Returns whether a computation may be held back from workers that others can use. */
  public boolean isRestricted(String computation) {
    return failures.of(computation) != null || computation.equals(limited);
  }

  /**
   * Returns whether a worker gets only one task for each thread, because they may all fail: its
   * latest attempts have thrown, or it has not yet completed a task of the computation.
   */
  public boolean isDoubtful(String computation, long incarnation) {
    ComputationHealth health = failures.of(computation);
    return !failures.hasSucceeded(computation, incarnation)
        || (health != null && health.standing(incarnation) == Standing.DOUBTFUL);
  }

  private Optional<Decision> placeOrProbe(
      Draw draw,
      TaskScheduler scheduler,
      ClusterView view,
      Demand demand,
      Set<AvoidedNode.Kind> fatal,
      RandomGenerator random) {
    Candidates drawn = draw.candidates();
    ComputationHealth health = failures.of(demand.request().computation());
    var capacity = new GrowthLimit(windows, view, demand, health);
    if (health == null) {
      return placeAmong(drawn, capacity, scheduler, view, demand, random);
    }
    long now = failures.nowNanos();
    var avoidance = new Avoidance(health, demand.request(), drawn, draw.sample(), now);
    Avoidance.Selection selected = avoidance.select(capacity, fatal);
    if (placeAmong(selected.probed(), capacity, scheduler, view, demand, random).orElse(null)
        instanceof Decision.Chosen probe) {
      health.probeSent(probe.node().incarnation(), now);
      return Optional.of(probe);
    }
    return placeAmong(selected.allowed(), capacity, scheduler, view, demand, random);
  }

  private Optional<Decision> placeAmong(
      Candidates drawn,
      GrowthLimit capacity,
      TaskScheduler scheduler,
      ClusterView view,
      Demand demand,
      RandomGenerator random) {
    Lane lane = demand.lane();
    long memoryBytes = demand.request().cost().memoryBytes();
    Candidates free = drawn.available(capacity);
    if (capacity.wasReached()) {
      limited = demand.request().computation();
    }
    boolean delayed = demand.delay().applies() && hasHolder(drawn, demand);
    if (delayed) {
      drawn.nodes().forEach(node -> windows.observeCapacity(node, lane, demand.delay().nowNanos()));
    } else if (demand.recalled()) {
      Candidates idle = free.available(node -> windows.isIdleFor(node, lane, memoryBytes));
      free = idle.nodes().isEmpty() ? free : idle;
    }
    if (!demand.holders().isEmpty()) {
      Candidates near = free.available(node -> demand.holders().contains(node.info().id()));
      if (!near.nodes().isEmpty() || demand.position().holdersOnly()) {
        free = near;
      } else if (delayed) {
        free = free.available(node -> isDelayOver(scheduler, demand.delay(), node));
      }
    }
    if (free.nodes().isEmpty()) {
      return Optional.empty();
    }
    if (memoryBytes > 0) {
      free =
          free.preferring(node -> windows.hasMemory(node, memoryBytes))
              .preferringFreeHeap(demand.request());
    }
    var expected = ExpectedRun.of(demand.request(), costs, windows);
    Decision.Chosen chosen =
        scheduler.chooseAmong(view, free, expected, outstanding, turns.getAndIncrement(), random);
    return scheduler.isCostAware() && isWaitingQuicker(view, demand, expected, chosen)
        ? Optional.empty()
        : Optional.of(chosen);
  }

  private static boolean hasHolder(Candidates drawn, Demand demand) {
    return drawn.nodes().stream().anyMatch(node -> demand.holders().contains(node.info().id()));
  }

  private boolean isDelayOver(TaskScheduler scheduler, Delay delay, NodeView node) {
    long taskNanos = delay.nowNanos() - delay.readyNanos();
    long workerNanos = windows.freeNanos(node, delay.nowNanos());
    long fetchNanos = scheduler.transferNanos(delay.bytes());
    long marginNanos = MARGIN_FACTOR * Math.min(fetchNanos, MAX_MARGIN_NANOS / MARGIN_FACTOR);
    return Math.min(taskNanos, workerNanos) - marginNanos >= fetchNanos;
  }

  /**
   * Returns whether faster workers that are busy would finish this task, and those behind it,
   * before the chosen worker finishes this one. They may be busy for longer than predicted, so a
   * task waits for no longer than it would have run, which at worst doubles its time.
   */
  private boolean isWaitingQuicker(
      ClusterView view, Demand demand, ExpectedRun expected, Decision.Chosen chosen) {
    int bytes = demand.request().encodedBytes();
    long linkNanos = windows.link(chosen.node().incarnation()).measuredNanos(bytes);
    long slowNanos = chosen.predictedRunNanos() + linkNanos;
    if ((!expected.measured() && linkNanos < SLOW_LINK_NANOS)
        || slowNanos < windows.horizonNanos(chosen.node().incarnation())
        || demand.position().stalledNanos() >= slowNanos) {
      return false;
    }
    if (slowNanos < AVERAGE * expected.baseNanos()
        && demand.position().workBehind() > view.upCount()) {
      return false;
    }
    ComputationHealth health = failures.of(demand.request().computation());
    double threads = 0;
    double tasksPerNano = 0;
    double tasksAhead = 0;
    List<NodeView> compared = Candidates.representatives(view, demand.request());
    for (int i = 0; i < compared.size(); i++) {
      NodeView node = compared.get(i);
      long incarnation = node.info().incarnation();
      double runNanos = (double) Math.max(1, expected.nanosOn(incarnation));
      double totalNanos = runNanos + (double) windows.link(incarnation).measuredNanos(bytes);
      if (totalNanos * SLOWER <= slowNanos
          && IneligibilityReason.of(node, demand.request()) == IneligibilityReason.NONE
          && !windows.hasCapacity(node, demand.lane())
          && (health == null || health.standing(incarnation) == Standing.HEALTHY)) {
        int size = windows.threads(node, demand.lane());
        threads += size;
        tasksPerNano += windows.link(incarnation).tasksPerNano(bytes, size, runNanos);
        // On average, half of the work that a worker has is done already.
        tasksAhead += outstanding.nanosOn(incarnation) / runNanos / 2;
        tasksAhead += windows.pool(incarnation, demand.lane().blocking()).queued();
      }
    }
    double workBehind = demand.position().workBehind() * compared.size() / view.upCount();
    return threads > 0 && (tasksAhead + workBehind + threads) / tasksPerNano < slowNanos;
  }
}
