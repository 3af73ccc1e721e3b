package io.cusinart.core.internal.placement;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Decides where tasks may run after a supervised worker has died, so that a task that crashes the
 * JVM is identified without ending a second worker. Pure and thread-safe. Time advances only with
 * {@link #update}.
 *
 * <p>The tasks of the dead worker wait for its restart, and then run there one at a time. The other
 * tasks of their computations may be just as harmful, so they wait too, and then use a minority of
 * the workers for a while.
 */
public final class CrashPolicy {

  /** Covers the longest back-off of a supervisor and a slow start. */
  private static final long MAX_WAIT_AFTER_CRASH_NANOS = MINUTES.toNanos(3);

  private static final long MAX_WAIT_NANOS = SECONDS.toNanos(30);

  /** Limits the time for which one death serializes tasks, which may each take hours. */
  private static final long SERIAL_NANOS = SECONDS.toNanos(10);

  private static final long MIN_CONFINED_NANOS = SECONDS.toNanos(30);
  private static final long MAX_CONFINED_NANOS = MINUTES.toNanos(10);

  /** The smallest cluster that keeps a majority when a second worker dies. */
  private static final int SURVIVES_TWO_DEATHS = 5;

  private static final int MAX_REMEMBERED = 256;

  /** The workers that a task may use. */
  public enum Restriction {
    /** All workers, because the task has no time to wait. */
    EXEMPT,
    /** All workers except one that is reserved for a task that runs alone. */
    NONE,
    /** A minority of the workers. */
    MINORITY,
    /** The restarted worker. */
    RESTARTED,
    /** The restarted worker, while it has no other task. */
    ALONE;

    /** Returns whether the task waits while a dead worker is expected back. */
    public boolean awaitsRestart() {
      return this != EXEMPT && this != NONE;
    }
  }

  /**
   * A task to be placed.
   *
   * @param deaths the deaths of workers that had it
   * @param ofJob whether it is one of many inputs of a job
   * @param lastAttempt whether it could not be repeated after another death
   * @param urgent whether further waiting endangers its deadline
   */
  public record Task(
      String computation,
      List<WorkerDeath> deaths,
      boolean ofJob,
      boolean lastAttempt,
      boolean urgent) {}

  /** Each depth of nesting has its own reservations, so that no parent excludes its children. */
  private record Reservation(NodeId node, int depth) {}

  private static final class Incident {
    final WorkerDeath death;
    final Set<String> computations;
    final long confinedNanos;
    boolean awaited = true;

    /** The time since the death while the worker is awaited, and then since the end of the wait. */
    long ageNanos;

    Incident(WorkerDeath death, Set<String> computations, long ranNanos) {
      this.death = death;
      this.computations = Set.copyOf(computations);
      this.confinedNanos = Math.clamp(2 * ranNanos, MIN_CONFINED_NANOS, MAX_CONFINED_NANOS);
    }

    void advance(long elapsedNanos, List<NodeInfo> up, LongPredicate ready) {
      ageNanos += elapsedNanos;
      boolean back = false;
      for (NodeInfo worker : up) {
        if (worker.incarnation() == death.incarnation()) {
          death.recordCause(WorkerDeath.Cause.REFUTED);
        } else {
          back |= worker.id().equals(death.node()) && ready.test(worker.incarnation());
        }
      }
      long limitNanos = death.isCrash() ? MAX_WAIT_AFTER_CRASH_NANOS : MAX_WAIT_NANOS;
      if (awaited && (back || ageNanos >= limitNanos)) {
        awaited = false;
        ageNanos = 0;
      }
    }

    boolean isSerial() {
      return awaited || ageNanos < SERIAL_NANOS;
    }

    boolean isOver() {
      return death.cause() == WorkerDeath.Cause.REFUTED
          || (!isSerial() && (!death.isCrash() || ageNanos >= confinedNanos));
    }
  }

  private final List<Incident> incidents = new ArrayList<>();

  /** The workers that have died; the latest is last. */
  private final List<NodeId> victims = new ArrayList<>();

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
    return active || !incidents.isEmpty();
  }

  /**
   * Records a death.
   *
   * @param computations those of the tasks that the worker had
   * @param ranNanos the longest time for which it had one of them
   */
  public synchronized void workerDied(WorkerDeath death, Set<String> computations, long ranNanos) {
    incidents.add(new Incident(death, computations, ranNanos));
    victims.remove(death.node());
    victims.add(death.node());
    incidents.subList(0, Math.max(0, incidents.size() - MAX_REMEMBERED)).clear();
    victims.subList(0, Math.max(0, victims.size() - MAX_REMEMBERED)).clear();
    active |= death.mayBeCrash();
  }

  /**
   * Lets time pass, and ends the reservations that were not renewed since the last call.
   *
   * @param up the workers that are up
   * @param ready tests if an incarnation has reported that it is ready
   */
  public synchronized void update(long elapsedNanos, List<NodeInfo> up, LongPredicate ready) {
    incidents.forEach(each -> each.advance(elapsedNanos, up, ready));
    incidents.removeIf(Incident::isOver);
    workers = up.size();
    reserved = renewed;
    renewed = new HashSet<>();
    active = !reserved.isEmpty() || incidents.stream().anyMatch(each -> each.death.mayBeCrash());
  }

  /** Returns whether a dead worker is expected back. */
  public synchronized boolean awaitsRestart() {
    return incidents.stream().anyMatch(each -> each.awaited);
  }

  /** Returns the restriction that applies to a task now. */
  public synchronized Restriction restrictionOf(Task task) {
    List<WorkerDeath> deaths = task.deaths();
    if (task.urgent() && deaths.stream().noneMatch(WorkerDeath::isCrash)) {
      return Restriction.EXEMPT;
    }
    if (deaths.size() > 1) {
      return Restriction.ALONE;
    }
    if (deaths.stream().anyMatch(WorkerDeath::mayBeCrash)) {
      boolean alone = task.lastAttempt() || incidents.stream().anyMatch(Incident::isSerial);
      return alone ? Restriction.ALONE : Restriction.RESTARTED;
    }
    return incidents.stream().anyMatch(each -> confines(each, task))
        ? Restriction.MINORITY
        : Restriction.NONE;
  }

  /** Without evidence of a crash, only a job is confined, and only if the majority is at stake. */
  private boolean confines(Incident incident, Task task) {
    boolean small = workers + (incident.awaited ? 1 : 0) < SURVIVES_TWO_DEATHS;
    return incident.computations.contains(task.computation())
        && (incident.death.isCrash() || (incident.death.mayBeCrash() && task.ofJob() && small));
  }

  /**
   * Returns those of a task's eligible workers that it may use now; empty if it must wait. For a
   * task that runs alone, this reserves the worker, and the caller must wait until it is idle.
   */
  public synchronized List<NodeId> select(
      Restriction restriction, int depth, List<NodeId> eligible) {
    if (restriction == Restriction.EXEMPT) {
      return eligible;
    }
    if (restriction.awaitsRestart() && awaitsRestart()) {
      if (restriction == Restriction.ALONE) {
        reserve(victims.getLast(), depth);
      }
      return List.of();
    }
    List<NodeId> allowed =
        switch (restriction) {
          case EXEMPT, NONE -> eligible;
          case MINORITY -> latestVictimsOf(eligible, Math.max(1, (workers - 1) / 2));
          case RESTARTED, ALONE -> latestVictimsOf(eligible, 1);
        };
    if (restriction == Restriction.ALONE) {
      allowed.forEach(node -> reserve(node, depth));
      return allowed;
    }
    return allowed.stream()
        .filter(node -> !reserved.contains(new Reservation(node, depth)))
        .toList();
  }

  /** Workers that have not died follow in the order of their names, as on every other submitter. */
  private List<NodeId> latestVictimsOf(List<NodeId> eligible, int count) {
    Comparator<NodeId> latestFirst = Comparator.comparingInt(node -> -victims.indexOf(node));
    return eligible.stream()
        .sorted(latestFirst.thenComparing(Comparator.naturalOrder()))
        .limit(count)
        .toList();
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
