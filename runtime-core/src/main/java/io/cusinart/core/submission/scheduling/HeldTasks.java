package io.cusinart.core.submission.scheduling;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Priority;
import io.cusinart.core.submission.placement.ShareLapse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that wait on their submitter for a worker with capacity. Not thread-safe.
 *
 * <p>Tasks of one job with the same priority and constraint form a flow, in which the largest task
 * comes first, and of equal ones the oldest (longest processing time first; Graham, "Bounds on
 * Multiprocessing Timing Anomalies", 1969). Flows share the workers by the weights of their
 * priorities (self-clocked fair queueing; Golestani, 1994), and {@link FlowShares} corrects their
 * turns by the threads that they use. A flow that finds no worker delays only flows with the same
 * constraint.
 *
 * <p>Tasks that depend on shared results pass other tasks of the same or a lower priority, because
 * they free the memory of their inputs, which further sources would fill.
 *
 * @param <T> a task
 */
public final class HeldTasks<T> {
  private static final long MIN_COST_NANOS = 1_000;

  /** Limits the time for which a flow of long tasks waits behind one of short tasks. */
  private static final long MAX_COST_NANOS = 1_000_000_000;

  /** Number of flows, in the order of their turns, whose use of threads is compared. */
  private static final int MAX_COMPARED = 32;

  /**
   * Identifies a flow.
   *
   * @param job equal for the tasks of one job
   * @param constraint equal for tasks that compete for the same windows
   * @param dependent whether the tasks depend on shared results
   */
  public record FlowKey(Object job, Priority priority, Object constraint, boolean dependent) {

    /** Identifies a flow of tasks without dependencies. */
    public FlowKey(Object job, Priority priority, Object constraint) {
      this(job, priority, constraint, false);
    }
  }

  /**
   * A held task.
   *
   * @param size positive amount of work, in any unit that is the same throughout its flow
   * @param sequence unique number that ascends in the order of submission
   * @param predictedNanos predicted run time; 0 if none was measured
   */
  public record Ticket<T>(T task, FlowKey flow, double size, long sequence, long predictedNanos) {}

  /** The task to be offered to the workers next. */
  public record Head<T>(Ticket<T> ticket, LateBinding.Position position) {}

  /** The threads that the dispatched tasks of a flow take on the workers. Thread-safe. */
  public static final class Usage {
    /** A power of two, so that the parts of a window add up exactly. */
    private static final double UNITS_PER_THREAD = 1 << 20;

    private final AtomicLong units = new AtomicLong();
    private volatile int poolThreads;

    /** True if a task has ended since {@link #isOverdue} was last called. */
    private volatile boolean taskEnded;

    // These are guarded by the lock of the queue.
    private long quietSinceNanos;
    private long predictedNanos;

    private Usage() {}

    /** Sets the configured number of threads, on all workers, of the pool that runs the flow. */
    public void setPoolThreads(int threads) {
      if (poolThreads != threads) {
        poolThreads = threads;
      }
    }

    /** Adds threads or a part of one, or subtracts them if the number is negative. */
    void add(double threads) {
      units.addAndGet((long) (threads * UNITS_PER_THREAD));
      if (threads < 0 && !taskEnded) {
        taskEnded = true;
      }
    }

    private void recordDispatch(long runNanos, long nowNanos) {
      predictedNanos = runNanos;
      if (units.get() == 0) {
        quietSinceNanos = nowNanos;
      }
    }

    /** Returns whether no task has ended for longer than one should take. */
    private boolean isOverdue(long nowNanos) {
      if (taskEnded) {
        taskEnded = false;
        quietSinceNanos = nowNanos;
      }
      return ShareLapse.isDue(nowNanos - quietSinceNanos, predictedNanos);
    }

    double threads() {
      return (double) units.get() / UNITS_PER_THREAD;
    }

    int poolThreads() {
      return poolThreads;
    }
  }

  private record Tag(double virtualTime, long serial) {}

  private final class TaskFlow {
    final NavigableSet<Ticket<T>> tickets =
        new TreeSet<>(
            Comparator.<Ticket<T>>comparingDouble(ticket -> -ticket.size())
                .thenComparingLong(Ticket::sequence));
    final FlowKey key;
    final Usage usage;
    Tag tag;
    double totalSize;
    double totalNanos;
    long advancedNanos;

    TaskFlow(FlowKey key, Tag tag, long nowNanos) {
      this.key = key;
      this.usage = usageOf(key);
      this.tag = tag;
      this.advancedNanos = nowNanos;
    }

    /** Tasks that do not fit into the pools together cannot all be waiting for each other. */
    FlowShares.Claim claim(long nowNanos) {
      boolean stalled =
          usage.isOverdue(nowNanos) && usage.threads() + tickets.size() <= usage.poolThreads();
      return FlowShares.Claim.of(weightOf(key), usage, stalled);
    }
  }

  private final Map<FlowKey, TaskFlow> flows = new HashMap<>();
  private final NavigableMap<Tag, TaskFlow> schedule =
      new TreeMap<>(Comparator.comparingDouble(Tag::virtualTime).thenComparingLong(Tag::serial));

  /** Outlasts the flows, whose tasks may still run when they have none to send. */
  private final Map<FlowKey, Usage> usages = new HashMap<>();

  private int pruneAt;
  private int dependentFlows;
  private double virtualTime;
  private long serial;
  private long lastCostNanos = MIN_COST_NANOS;

  /** Creates an empty queue. */
  public HeldTasks() {}

  /** Returns whether no task is held. */
  public boolean isEmpty() {
    return flows.isEmpty();
  }

  /**
   * Returns the number and the predicted run time of the other tasks in the flow of a held task.
   */
  public HoldAdmission.Ahead ahead(Ticket<T> ticket) {
    TaskFlow flow = requireNonNull(flows.get(ticket.flow()), "the task must be held");
    return new HoldAdmission.Ahead(
        flow.tickets.size() - 1, flow.totalNanos - (double) ticket.predictedNanos());
  }

  /** Returns the first tasks of the flow of a task, in their order; empty if it has none. */
  public List<Ticket<T>> frontOf(Ticket<T> ticket, int limit) {
    TaskFlow flow = flows.get(ticket.flow());
    return flow == null ? List.of() : flow.tickets.stream().limit(limit).toList();
  }

  /** Returns whether a task of this flow is held. */
  public boolean hasFlow(FlowKey flow) {
    return flows.containsKey(flow);
  }

  /** Adds a task. */
  public void add(Ticket<T> ticket, long nowNanos) {
    TaskFlow flow = flows.get(ticket.flow());
    if (flow == null) {
      long costNanos = Math.min(ticket.predictedNanos(), lastCostNanos);
      flow = new TaskFlow(ticket.flow(), nextTag(ticket.flow(), costNanos), nowNanos);
      flows.put(ticket.flow(), flow);
      dependentFlows += ticket.flow().dependent() ? 1 : 0;
      schedule.put(flow.tag, flow);
    }
    flow.tickets.add(ticket);
    flow.totalSize += ticket.size();
    flow.totalNanos += (double) ticket.predictedNanos();
  }

  private Usage usageOf(FlowKey key) {
    if (usages.size() > pruneAt) {
      usages.entrySet().removeIf(each -> each.getValue().threads() == 0 && !hasFlow(each.getKey()));
      pruneAt = 2 * usages.size() + 1;
    }
    return usages.computeIfAbsent(key, _ -> new Usage());
  }

  /** Removes a task, if it is held. */
  public void remove(Ticket<T> ticket) {
    TaskFlow flow = flows.get(ticket.flow());
    if (flow != null && flow.tickets.remove(ticket)) {
      flow.totalSize -= ticket.size();
      flow.totalNanos -= (double) ticket.predictedNanos();
      if (flow.tickets.isEmpty()) {
        flows.remove(ticket.flow());
        dependentFlows -= ticket.flow().dependent() ? 1 : 0;
        schedule.remove(flow.tag);
      }
    }
  }

  /**
   * Removes a task that was sent to a worker, and charges its run time to its flow. Returns the
   * usage in which the task must be counted until its attempt ends.
   */
  public Usage dispatched(Ticket<T> ticket, long predictedNanos, long nowNanos) {
    TaskFlow flow = requireNonNull(flows.get(ticket.flow()), "the task must be held");
    virtualTime = Math.max(virtualTime, flow.tag.virtualTime());
    lastCostNanos = predictedNanos;
    schedule.remove(flow.tag);
    flow.tag = nextTag(ticket.flow(), predictedNanos);
    flow.advancedNanos = nowNanos;
    flow.usage.recordDispatch(predictedNanos, nowNanos);
    schedule.put(flow.tag, flow);
    remove(ticket);
    return flow.usage;
  }

  private Tag nextTag(FlowKey flow, long costNanos) {
    return new Tag(
        virtualTime + Math.clamp(costNanos, MIN_COST_NANOS, MAX_COST_NANOS) / weightOf(flow),
        serial++);
  }

  private static double weightOf(FlowKey flow) {
    return switch (flow.priority()) {
      case HIGH -> 8;
      case NORMAL -> 4;
      case LOW -> 1;
    };
  }

  /** Starts to offer the held tasks to the workers. Tasks may be added and removed meanwhile. */
  public Round startRound() {
    return new Round();
  }

  /** One pass over the flows, which ends when each of them is empty, skipped or blocked. */
  public final class Round {
    private final Set<Object> blocked = new HashSet<>();
    private final Set<FlowKey> skipped = new HashSet<>();

    private Round() {}

    /** Returns the next task, which the caller must dispatch, remove, skip or block. */
    public Optional<Head<T>> next(long nowNanos) {
      TaskFlow flow = nextFlow(nowNanos);
      if (flow == null) {
        return Optional.empty();
      }
      Ticket<T> first = flow.tickets.first();
      double behind = Math.max(0, flow.totalSize / first.size() - 1);
      return Optional.of(
          new Head<>(first, new LateBinding.Position(true, behind, nowNanos - flow.advancedNanos)));
    }

    private @Nullable TaskFlow nextFlow(long nowNanos) {
      TaskFlow inTurn = flowInTurn(nowNanos);
      if (inTurn == null || inTurn.key.dependent() || dependentFlows == 0) {
        return inTurn;
      }
      for (TaskFlow flow : schedule.values()) {
        if (flow.key.dependent() && isOpen(flow) && weightOf(flow.key) >= weightOf(inTurn.key)) {
          return flow;
        }
      }
      return inTurn;
    }

    private @Nullable TaskFlow flowInTurn(long nowNanos) {
      for (TaskFlow flow : schedule.values()) {
        if (isOpen(flow)) {
          return flows.size() == 1 || flow.usage.threads() == 0 ? flow : chooseByShares(nowNanos);
        }
      }
      return null;
    }

    private TaskFlow chooseByShares(long nowNanos) {
      List<TaskFlow> open =
          schedule.values().stream().filter(this::isOpen).limit(MAX_COMPARED).toList();
      return open.get(FlowShares.choose(open.stream().map(flow -> flow.claim(nowNanos)).toList()));
    }

    private boolean isOpen(TaskFlow flow) {
      return !blocked.contains(flow.key.constraint()) && !skipped.contains(flow.key);
    }

    /** Passes over the flow of this task. */
    public void skip(Ticket<T> ticket) {
      skipped.add(ticket.flow());
    }

    /** Passes over all flows with the constraint of this task, which has found no worker. */
    public void block(Ticket<T> ticket) {
      blocked.add(ticket.flow().constraint());
    }

    /** Passes over all flows whose constraint matches. Needs the lock of the queue. */
    public void blockAll(Predicate<Object> constraints) {
      flows.keySet().stream().map(FlowKey::constraint).filter(constraints).forEach(blocked::add);
    }
  }
}
