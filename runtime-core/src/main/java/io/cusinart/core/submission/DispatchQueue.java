package io.cusinart.core.submission;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import io.cusinart.core.protocol.ActorMessageLimit;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.Exclusions;
import io.cusinart.core.submission.scheduling.HeldTasks;
import io.cusinart.core.submission.scheduling.HoldAdmission;
import io.cusinart.core.submission.scheduling.LateBinding;
import io.cusinart.core.submission.scheduling.TaskRequest;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the tasks for which no worker has capacity, in the order that {@link HeldTasks} decides.
 * Thread-safe. Methods that take a task need its lock, which is always taken before the queue's.
 *
 * <p>The queue is bounded by the engine's limits for tasks in flight. One thread at a time drains
 * it: the event loop that has received results, or the submitter actor. Placements that may run a
 * user's code are left to the actor.
 */
final class DispatchQueue {
  /** Limits one drain, so that the actor also gets to its other messages. */
  private static final int MAX_OFFERS_PER_DRAIN = 1_024;

  /** Size up to which an encoded input says nothing about the amount of work. */
  private static final long SMALL_INPUT_BYTES = 256;

  /** Number of waiting tasks of a flow among which a free worker looks for its own data. */
  private static final int LOCALITY_WINDOW = 256;

  private static final Object NO_JOB = new Object();

  /**
   * The computation is empty unless it avoids workers, and shares its flow with others. A single
   * task that needs a channel must not keep back those that an actor message can carry.
   */
  private record Constraint(
      WorkerWindows.Lane lane,
      Target target,
      long memoryClass,
      Exclusions excluded,
      String computation,
      boolean needsChannel) {}

  private final SubmitterEnvironment environment;
  private final HeldTasks<PendingTask> held = new HeldTasks<>();
  private final CostModel costs;
  private final AttemptPlacer placer;
  private final DrainLock drainLock = new DrainLock();
  private volatile boolean empty = true;

  DispatchQueue(CostModel costs, AttemptPlacer placer) {
    this.environment = placer.environment;
    this.placer = placer;
    this.costs = costs;
  }

  /** Sets the action that has {@link #drain} called soon. */
  void setDrainer(Runnable newDrainer) {
    drainLock.setDrainer(newDrainer);
  }

  /** Returns whether no task is held. */
  boolean isEmpty() {
    return empty;
  }

  /** Requests a drain if tasks are held, because a worker may have capacity. */
  void requestDrain() {
    if (!empty) {
      drainLock.request();
    }
  }

  /** Returns the position of a task that does not come from the head of the queue. */
  LateBinding.Position positionOf(PendingTask entry) {
    boolean mayPass = empty && !isPaused(entry) && !awaitsLookAhead(entry);
    return mayPass ? LateBinding.Position.ALONE : LateBinding.Position.BEHIND;
  }

  private static boolean isPaused(PendingTask entry) {
    TaskGroup group = entry.group;
    return group != null && group.isPaused();
  }

  private static boolean waitsForHolders(PendingTask entry) {
    TaskDependencies inputs = entry.inputs;
    return inputs != null && inputs.waitsForHolders();
  }

  /** Returns whether placing a task needs neither the owner of a key nor the location of data. */
  private static boolean mayBePlacedOnEventLoop(PendingTask entry) {
    return entry.inputs == null
        && entry.holders.isEmpty()
        && !(entry.task.options().target() instanceof Target.OwnerOf);
  }

  private static boolean isLongestFirst(PendingTask entry) {
    TaskGroup group = entry.group;
    return group != null && group.kind() == TaskGroup.Kind.MAP_ALL;
  }

  /**
   * Returns whether a task with a declared cost waits for longer ones that its map may be about to
   * read. The map requests a drain when it stops reading, and so does every sweep.
   */
  private static boolean awaitsLookAhead(PendingTask entry) {
    ComputationCost cost = entry.task.cost();
    return isLongestFirst(entry)
        && !entry.wasHeld
        && !entry.task.isBatch()
        && (cost.cpuTime().isPositive() || cost.inputBytes() > 0);
  }

  private static double sizeOf(PendingTask entry) {
    if (!isLongestFirst(entry)) {
      return 1;
    }
    ComputationCost cost = entry.task.cost();
    if (cost.cpuTime().isPositive()) {
      return (double) TimeUnit.NANOSECONDS.convert(cost.cpuTime());
    }
    return (double)
        Math.max(cost.inputBytes() > 0 ? 1 : SMALL_INPUT_BYTES, entry.task.inputBytes());
  }

  /** Holds a task. One that is held already keeps its place unless its constraint has changed. */
  void hold(PendingTask entry, TaskRequest request, long nowNanos) {
    entry.machine.hold();
    boolean mixed = entry.group == null || !entry.group.isMap();
    var constraint =
        new Constraint(
            entry.lane(),
            request.owner().<Target>map(Target.Node::new).orElse(request.target()),
            Long.highestOneBit(request.cost().memoryBytes()),
            request.excluded(),
            mixed && avoidsWorkers(entry) ? request.computation() : "",
            entry.group == null && entry.requestBytes() > ActorMessageLimit.MOST_BYTES);
    if (entry.ticket != null && entry.ticket.flow().constraint().equals(constraint)) {
      return;
    }
    remove(entry, nowNanos);
    Object job = entry.group == null ? NO_JOB : entry.group;
    var flow =
        new HeldTasks.FlowKey(
            job, entry.task.options().priority(), constraint, entry.inputs != null);
    boolean measured =
        costs.isMeasured(request.computation(), request.inputBytes(), request.cost());
    long nanos = measured ? entry.task.predictNanos(costs) : 0;
    var ticket = new HeldTasks.Ticket<>(entry, flow, sizeOf(entry), entry.id.sequence(), nanos);
    boolean deferred = awaitsLookAhead(entry);
    entry.startHold(ticket, nowNanos);
    countUnsent(entry, 1);
    synchronized (held) {
      // A task behind others is offered by the drain that sends them.
      deferred |= entry.group == null && mayBePlacedOnEventLoop(entry) && held.hasFlow(flow);
      held.add(ticket, nowNanos);
      empty = false;
    }
    if (!deferred) {
      // A worker may have become free between the placement and now.
      requestDrain();
    }
  }

  private boolean avoidsWorkers(PendingTask entry) {
    return entry.copyCredits() != null || !placer.suspectsOf(entry).isEmpty();
  }

  private static void countUnsent(PendingTask entry, int change) {
    if (entry.group != null && entry.wasNeverSent()) {
      entry.group.addUnsent(change);
    }
  }

  /** Returns the other tasks in the flow of a held task. */
  HoldAdmission.Ahead ahead(PendingTask entry) {
    synchronized (held) {
      return held.ahead(requireNonNull(entry.ticket));
    }
  }

  /**
   * Removes a task that is about to be sent. Returns its flow's usage, or null if it is not held.
   */
  HeldTasks.@Nullable Usage dispatched(PendingTask entry, long predictedNanos, long nowNanos) {
    HeldTasks.Ticket<PendingTask> ticket = entry.endHold(nowNanos);
    if (ticket == null) {
      return null;
    }
    countUnsent(entry, -1);
    synchronized (held) {
      HeldTasks.Usage usage = held.dispatched(ticket, predictedNanos, nowNanos);
      empty = held.isEmpty();
      return usage;
    }
  }

  /** Removes a task, if it is held. */
  void remove(PendingTask entry, long nowNanos) {
    HeldTasks.Ticket<PendingTask> ticket = entry.endHold(nowNanos);
    if (ticket != null) {
      countUnsent(entry, -1);
      synchronized (held) {
        held.remove(ticket);
        empty = held.isEmpty();
      }
    }
  }

  /**
   * Offers tasks to the workers until none of them can be sent.
   *
   * @param offer places a task and returns whether it has left its place in the queue
   */
  void drain(Predicate<HeldTasks.Head<PendingTask>> offer) {
    drainLock.drain(() -> offerWhile(_ -> true, offer));
  }

  /**
   * Runs an action that frees capacity, and then drains on this thread, which saves waking the
   * actor. The actor takes over at the first task that an event loop must not place.
   */
  void drainAfter(Runnable action, Predicate<HeldTasks.Head<PendingTask>> offer) {
    if (empty) {
      action.run();
    } else {
      drainLock.drainAfter(action, () -> offerWhile(DispatchQueue::mayBePlacedOnEventLoop, offer));
    }
  }

  private void offerWhile(
      Predicate<PendingTask> allowed, Predicate<HeldTasks.Head<PendingTask>> offer) {
    HeldTasks<PendingTask>.Round round = held.startRound();
    int offers = 0;
    while (offers < MAX_OFFERS_PER_DRAIN) {
      Optional<HeldTasks.Head<PendingTask>> next;
      synchronized (held) {
        next = round.next(environment.nanoTime());
      }
      if (next.isEmpty()) {
        return;
      }
      HeldTasks.Ticket<PendingTask> ticket = next.get().ticket();
      if (!allowed.test(ticket.task())) {
        break;
      } else if (isPaused(ticket.task())) {
        round.skip(ticket);
      } else if (offerToHolders(next.get(), offer) || offer.test(next.get())) {
        offers++;
      } else if (waitsForHolders(ticket.task())
          || ticket.task().copyCredits() != null
          || placer.binding.isRestricted(ticket.task().task.name())) {
        round.skip(ticket);
      } else {
        block(round, ticket);
      }
    }
    requestDrain();
  }

  /**
   * Passes over the flows that would find no worker either. Each lost worker leaves a flow of its
   * own, so a large cluster that is full is not asked for each of them.
   */
  private void block(HeldTasks<PendingTask>.Round round, HeldTasks.Ticket<PendingTask> ticket) {
    round.block(ticket);
    WorkerWindows.Lane lane = ((Constraint) ticket.flow().constraint()).lane();
    if (placer.areManyAndFull(lane)) {
      synchronized (held) {
        round.blockAll(each -> ((Constraint) each).lane().equals(lane));
      }
    }
  }

  /**
   * Lets a task whose data is on a free worker pass the head of its flow, whose data is not. A
   * worker gets a task with remote data only if none of the first tasks has local data (as in Dean
   * and Ghemawat, "MapReduce", OSDI 2004, section 3.4).
   */
  private boolean offerToHolders(
      HeldTasks.Head<PendingTask> head, Predicate<HeldTasks.Head<PendingTask>> offer) {
    if (head.ticket().task().holders.isEmpty()) {
      return false;
    }
    List<HeldTasks.Ticket<PendingTask>> front;
    synchronized (held) {
      front = held.frontOf(head.ticket(), LOCALITY_WINDOW);
    }
    var busy = new HashSet<NodeId>();
    for (HeldTasks.Ticket<PendingTask> each : front) {
      if (busy.addAll(each.task().holders)
          && offer.test(new HeldTasks.Head<>(each, head.position().forHolders()))) {
        return true;
      }
    }
    return false;
  }
}
