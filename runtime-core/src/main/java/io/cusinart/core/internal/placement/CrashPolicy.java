package io.cusinart.core.internal.placement;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Decides where tasks may run after a supervised worker has died, so that a task that crashes the
 * JVM is identified while only one worker is down at a time. Pure and thread-safe. Time advances
 * only with {@link #update}.
 *
 * <p>The lost tasks wait for the restart, and are then repeated on other workers, which tells a bad
 * machine from a bad input. A task that is lost again runs alone on that second worker. All other
 * tasks continue, unless their computation ends further workers after an input was convicted.
 */
public final class CrashPolicy {

  /** Covers the longest back-off of a supervisor and a slow start. */
  private static final long MAX_WAIT_AFTER_CRASH_NANOS = MINUTES.toNanos(3);

  private static final long MAX_WAIT_NANOS = SECONDS.toNanos(30);

  private static final long MIN_CONFINED_NANOS = SECONDS.toNanos(30);
  private static final long MAX_CONFINED_NANOS = MINUTES.toNanos(10);

  private static final int MAX_REMEMBERED = 256;

  /** The workers that a task may use. */
  public enum Restriction {
    /** All workers, because the task has no time to wait. */
    EXEMPT,
    /** All workers except one that is reserved for a task that runs alone. */
    NONE,
    /** No worker, until a dead one has returned. */
    WAITING,
    /** Like NONE, but without hedges, and only a minority if the computation is confined. */
    SUSPECTED,
    /** One worker, while it has no other task. */
    ALONE;

    /** Returns whether the task is treated as one that may crash the JVM. */
    public boolean isSuspicion() {
      return this != EXEMPT && this != NONE;
    }
  }

  /**
   * A task to be placed.
   *
   * @param depth its depth of nesting
   * @param deaths the deaths of workers that had it
   * @param lastAttempt whether it could not be repeated after another death
   * @param urgent whether further waiting endangers its deadline
   */
  public record Task(
      String computation,
      int depth,
      List<WorkerDeath> deaths,
      boolean lastAttempt,
      boolean urgent) {

    /** Returns whether this task belongs on the worker, which it has seen die last. */
    private boolean isIsolatedOn(NodeId node) {
      return deaths.size() > 1 && deaths.getLast().node().equals(node);
    }

    private boolean dependsOn(WorkerDeath death) {
      return deaths.contains(death) || isIsolatedOn(death.node());
    }

    private boolean wasLostWith(NodeId node) {
      return deaths.stream().anyMatch(each -> each.node().equals(node));
    }
  }

  /**
   * A worker that is eligible for a task.
   *
   * @param hasSucceeded whether its process has completed a task of the computation
   * @param isSubmitter whether its crash would also end the task's caller
   */
  public record Worker(NodeId id, boolean hasSucceeded, boolean isSubmitter) {}

  /**
   * Tasks of one computation that a dead worker had.
   *
   * @param hadSucceeded whether the dead process had completed such a task
   * @param lostBefore whether these tasks have seen an earlier death
   */
  public record Loss(String computation, boolean hadSucceeded, boolean lostBefore) {}

  /** Each depth of nesting has its own reservations, so that no parent excludes its children. */
  private record Reservation(NodeId node, int depth) {}

  private static final class Incident {
    final WorkerDeath death;
    final Set<String> confined = new HashSet<>();
    final long confinedNanos;

    /** The time since the death while the worker is awaited, and then since the end of the wait. */
    long ageNanos;

    Incident(WorkerDeath death, long ranNanos) {
      this.death = death;
      this.confinedNanos = Math.clamp(2 * ranNanos, MIN_CONFINED_NANOS, MAX_CONFINED_NANOS);
    }

    boolean isAway(List<NodeInfo> up, LongPredicate ready) {
      return death.isAwaited()
          && up.stream()
              .noneMatch(each -> each.id().equals(death.node()) && ready.test(each.incarnation()));
    }

    void advance(long elapsedNanos, List<NodeInfo> up, boolean allAreBack) {
      ageNanos += elapsedNanos;
      if (up.stream().anyMatch(each -> each.incarnation() == death.incarnation())) {
        death.recordCause(WorkerDeath.Cause.REFUTED);
      }
      long limitNanos = death.isCrash() ? MAX_WAIT_AFTER_CRASH_NANOS : MAX_WAIT_NANOS;
      if (death.isAwaited() && (allAreBack || ageNanos >= limitNanos)) {
        death.endWait();
        ageNanos = 0;
      }
    }

    boolean confines(Task task) {
      return confined.contains(task.computation()) && death.mayBeDueToInput();
    }

    boolean isOver() {
      return death.cause() == WorkerDeath.Cause.REFUTED
          || (!death.isAwaited() && ageNanos >= confinedNanos);
    }
  }

  private final List<Incident> incidents = new ArrayList<>();
  private final CrashHistory history = new CrashHistory();
  private Set<Reservation> reserved = new HashSet<>();
  private Set<Reservation> renewed = new HashSet<>();
  private int workers;
  private volatile boolean active;

  /** Returns false if no task without deaths of its own is restricted. Takes no lock. */
  public boolean isActive() {
    return active;
  }

  /** Returns whether {@link #update} has anything to do. */
  public synchronized boolean needsUpdate() {
    return active || !incidents.isEmpty() || history.hasConvictions();
  }

  /**
   * Records a death.
   *
   * @param ranNanos the longest time for which the worker had one of the lost tasks
   * @param unresolved the earlier deaths whose lost tasks have not all ended
   */
  public synchronized void workerDied(
      WorkerDeath death, Set<Loss> losses, long ranNanos, Set<WorkerDeath> unresolved) {
    var incident = new Incident(death, ranNanos);
    var earlier = new HashSet<WorkerDeath>();
    for (Loss loss : losses) {
      history.recordDeath(loss.computation(), death, loss.hadSucceeded()).ifPresent(earlier::add);
      if (history.findConviction(loss.computation()).isPresent()) {
        incident.confined.add(loss.computation());
        active = true;
      }
    }
    if (!earlier.isEmpty() && losses.stream().noneMatch(Loss::lostBefore)) {
      // This worker may never be ready, so the tasks that it has lost before stop waiting for it.
      incidents.stream()
          .filter(each -> each.death.node().equals(death.node()) && each.confined.isEmpty())
          .forEach(each -> each.death.endWait());
      if (!unresolved.containsAll(earlier)) {
        death.blameMachine();
      }
    }
    incidents.add(incident);
    if (incidents.size() > MAX_REMEMBERED) {
      incidents.removeFirst().death.endWait();
    }
  }

  /** Records that one input of a computation has caused these deaths. */
  public synchronized void inputConvicted(String computation, List<WorkerDeath> deaths) {
    history.recordConviction(computation, deaths);
  }

  /**
   * Lets time pass, and ends the reservations that were not renewed since the last call.
   *
   * @param up the workers that are up
   * @param ready tests if an incarnation has reported that it is ready
   */
  public synchronized void update(long elapsedNanos, List<NodeInfo> up, LongPredicate ready) {
    history.advance(elapsedNanos);
    boolean allAreBack = incidents.stream().noneMatch(each -> each.isAway(up, ready));
    incidents.forEach(each -> each.advance(elapsedNanos, up, allAreBack));
    incidents.removeIf(Incident::isOver);
    workers = up.size();
    reserved = renewed;
    renewed = new HashSet<>();
    active = !reserved.isEmpty() || incidents.stream().anyMatch(each -> !each.confined.isEmpty());
  }

  /** Returns a death that makes the task wait, and is at least this old. */
  public synchronized Optional<WorkerDeath> findAwaited(Task task, long minAgeNanos) {
    return incidents.stream()
        .filter(each -> each.ageNanos >= minAgeNanos)
        .filter(each -> each.confines(task) || task.dependsOn(each.death))
        .map(each -> each.death)
        .filter(death -> death.isAwaited() && death.mayBeDueToInput())
        .findFirst();
  }

  private boolean isConfined(Task task) {
    return incidents.stream().anyMatch(each -> each.confines(task));
  }

  /** Returns the restriction that applies to a task now. */
  public synchronized Restriction restrictionOf(Task task) {
    List<WorkerDeath> deaths = task.deaths();
    if (task.urgent() && deaths.stream().noneMatch(WorkerDeath::isCrash)) {
      return Restriction.EXEMPT;
    }
    if (findAwaited(task, 0).isPresent()) {
      return Restriction.WAITING;
    }
    boolean suspected = deaths.stream().anyMatch(WorkerDeath::mayBeDueToInput);
    if (deaths.size() > 1 || (suspected && task.lastAttempt())) {
      return Restriction.ALONE;
    }
    return suspected || isConfined(task) ? Restriction.SUSPECTED : Restriction.NONE;
  }

  /**
   * Returns those of a task's eligible workers that it may use now; empty if it must wait. For a
   * task that runs alone, this reserves the worker, and the caller must wait until it is idle.
   */
  public synchronized List<Worker> select(
      Task task, Restriction restriction, List<Worker> eligible) {
    return switch (restriction) {
      case EXEMPT -> preferOthers(task, eligible);
      case NONE, SUSPECTED ->
          preferOthers(task, confine(task, eligible)).stream()
              .filter(each -> !reserved.contains(new Reservation(each.id(), task.depth())))
              .toList();
      case WAITING -> {
        if (task.deaths().size() > 1) {
          reserve(task.deaths().getLast().node(), task.depth());
        }
        yield List.of();
      }
      case ALONE -> {
        Worker worker = chooseForIsolation(task, confine(task, eligible));
        reserve(worker.id(), task.depth());
        yield List.of(worker);
      }
    };
  }

  /** A confined computation uses a minority, beginning with the worker of its conviction. */
  private List<Worker> confine(Task task, List<Worker> eligible) {
    if (!isConfined(task)) {
      return eligible;
    }
    Optional<NodeId> first = history.findConviction(task.computation());
    return eligible.stream()
        .sorted(
            Comparator.comparing((Worker each) -> !first.equals(Optional.of(each.id())))
                .thenComparing(Worker::id))
        .limit(Math.max(1, (workers - 1) / 2))
        .toList();
  }

  /** A lost task is repeated where a second death would be evidence against its input. */
  private List<Worker> preferOthers(Task task, List<Worker> eligible) {
    if (task.deaths().isEmpty()) {
      return eligible;
    }
    List<Worker> sound =
        prefer(
            eligible,
            each -> each.hasSucceeded() || !history.hasDied(task.computation(), each.id()));
    List<Worker> others = prefer(sound, each -> !task.wasLostWith(each.id()));
    return task.deaths().getLast().mayBeDueToInput()
        ? prefer(prefer(others, each -> !each.isSubmitter()), Worker::hasSucceeded)
        : others;
  }

  /** The worker of a second death has just restarted, so it has little to finish or to lose. */
  private Worker chooseForIsolation(Task task, List<Worker> eligible) {
    List<Worker> restarted = prefer(eligible, each -> task.isIsolatedOn(each.id()));
    return Collections.min(preferOthers(task, restarted), Comparator.comparing(Worker::id));
  }

  private static List<Worker> prefer(List<Worker> all, Predicate<Worker> wanted) {
    List<Worker> some = all.stream().filter(wanted).toList();
    return some.isEmpty() ? all : some;
  }

  /** Returns whether any worker is reserved for a task that runs alone. */
  public synchronized boolean hasReservations() {
    return !reserved.isEmpty();
  }

  /** Keeps other tasks of this depth off a worker until the second next {@link #update}. */
  public synchronized void reserve(NodeId node, int depth) {
    var reservation = new Reservation(node, depth);
    reserved.add(reservation);
    renewed.add(reservation);
    active = true;
  }
}
