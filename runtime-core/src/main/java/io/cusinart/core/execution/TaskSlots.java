package io.cusinart.core.execution;

import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which tasks of a worker pool start. Pure; not thread-safe.
 *
 * <p>A running body holds a slot. A body that waits for tasks of its own releases the slot, so that
 * these can run, and reclaims it when it continues. At each depth, only a limited number of bodies
 * may wait. At this limit, no other task of that depth starts, which bounds the memory that waiting
 * bodies hold.
 *
 * <p>Tasks that wait for nested tasks therefore never deadlock, on any number of nodes and without
 * coordination between them. Proof: consider the deepest task that may not start. It can only be
 * held back by waiting bodies of its own depth. These wait for deeper tasks, all of which may
 * start.
 *
 * <p>The calls of spawned actors always may start, and do not count when they wait. The bodies at
 * the limit may be waiting for an actor, so the tasks of actors have a limit that is twice as high.
 */
final class TaskSlots<E extends NestedQueue.Entry> {

  /** Lower bound of the limit of waiting bodies at each depth of nesting. */
  private static final int MIN_WAITING_LIMIT = 8;

  private static final int MAX_SPARE = 256;

  /**
   * Number of checks without a started task after which bodies are considered blocked by each
   * other.
   */
  private static final int BLOCKED_CHECKS = 5;

  /** Number of checks without nested tasks after which the spare slots are removed. */
  private static final int CALM_CHECKS = 50;

  private final NestedQueue<E> queue;
  private final IntPredicate mayStart = this::mayStart;
  private final IntPredicate hasReserve = this::hasReserve;
  private int maxWaiting;
  private int slots;
  private int running;

  /** Number of bodies that wait for tasks, by depth. */
  private int[] waiting = new int[4];

  /**
   * Number of additional slots for nested tasks. They are opened when task bodies wait for a lock
   * that their parent holds, which would otherwise be a deadlock.
   */
  private int spare;

  private int blockedChecks;
  private int calmChecks;
  private boolean started;

  /**
   * Creates the slots for the tasks of this queue.
   *
   * @param slots number of bodies that may run at once
   * @param maxWaiting number of bodies at depth 0 that may wait for tasks; each deeper level may
   *     have half as many
   */
  TaskSlots(int slots, int maxWaiting, NestedQueue<E> queue) {
    this.slots = slots;
    this.maxWaiting = maxWaiting;
    this.queue = queue;
  }

  /**
   * Returns how many bodies may wait for tasks at this depth before no other task of the depth
   * starts.
   */
  int maxWaiting(int depth) {
    return Math.max(MIN_WAITING_LIMIT, maxWaiting >> Math.min(depth, Integer.SIZE - 1));
  }

  private boolean mayStart(int depth) {
    return waitingAt(depth) < maxWaiting(depth);
  }

  /** Returns how many bodies of this depth wait for tasks. */
  int waitingAt(int depth) {
    return depth < waiting.length ? waiting[depth] : 0;
  }

  /** Sets how many bodies may run at once. */
  void setSlots(int newSlots) {
    slots = newSlots;
  }

  /** Sets how many bodies at depth 0 may wait for tasks. */
  void setMaxWaiting(int newMaxWaiting) {
    maxWaiting = newMaxWaiting;
  }

  /** Returns how many bodies may run at once. */
  int count() {
    return slots;
  }

  /** Returns the number of slots that no task holds or waits for. */
  int idle() {
    return queue.size() > 0 ? 0 : Math.max(0, slots - running);
  }

  /**
   * Returns how many tasks a submitter should keep here, including those that wait for nested
   * tasks. While these leave slots idle they count twice, so that their number grows quickly.
   *
   * @param awaitingCode waiting bodies that are not parents; further tasks would wait for the same
   *     code, and then all run at once
   */
  int window(int awaitingCode) {
    int parents = Math.max(0, Arrays.stream(waiting).max().orElse(0) - awaitingCode);
    return slots + spare + (idle() > 0 ? 2 * parents : parents);
  }

  /** Returns how many bodies run and do not wait for tasks. */
  int running() {
    return running;
  }

  /**
   * Removes the next task that may start from the queue and gives it a slot. Returns null if there
   * is none.
   */
  @Nullable E startNext() {
    E next = null;
    if (running < slots) {
      next = queue.poll(mayStart);
      next = next != null ? next : pollFromReserve();
    } else if (running < slots + spare) {
      next = queue.poll(depth -> depth > 0 && mayStart(depth));
    }
    if (next != null) {
      running++;
      started = true;
    }
    return next;
  }

  private boolean hasReserve(int depth) {
    return waitingAt(depth) < 2 * maxWaiting(depth);
  }

  private @Nullable E pollFromReserve() {
    E next = queue.findBelowActor(hasReserve);
    return next != null && queue.remove(next) ? next : null;
  }

  /** Returns how many tasks could start now. */
  int startable() {
    int free = slots - running;
    if (free <= 0 || queue.size() == 0) {
      return 0;
    }
    int ready = queue.sizeWhere(mayStart);
    return ready == 0 && queue.findBelowActor(hasReserve) != null ? 1 : Math.min(free, ready);
  }

  /** Tests if nested tasks wait while all slots are held. */
  boolean isStarved() {
    return running >= slots && queue.hasNested();
  }

  /** Releases the slot of a body that has ended. */
  void endTask() {
    running--;
  }

  /** Releases the slot of a body that begins to wait for tasks. */
  void release(E task) {
    countWaiting(task, 1);
    running--;
  }

  private void countWaiting(E task, int change) {
    if (task.callsActor()) {
      return;
    }
    int depth = task.depth();
    if (depth >= waiting.length) {
      waiting = Arrays.copyOf(waiting, Math.max(depth + 1, 2 * waiting.length));
    }
    waiting[depth] += change;
    queue.countWaitingParent(task, change);
  }

  /**
   * Tests if a body that has waited may continue. Bodies that continue may exceed the number of
   * slots, up to twice that number.
   */
  boolean mayReclaim() {
    return running < 2 * slots;
  }

  /** Takes a slot for a body that no longer waits. */
  void reclaim(E task) {
    countWaiting(task, -1);
    running++;
  }

  /**
   * Opens spare slots if no task has started for several checks, although nested tasks wait and no
   * body computes. Returns whether it did.
   */
  boolean openSpareIfBlocked(boolean noneComputes) {
    boolean blocked = noneComputes && !started && isStarved();
    started = false;
    blockedChecks = blocked ? blockedChecks + 1 : 0;
    calmChecks = queue.hasNested() ? 0 : calmChecks + 1;
    if (calmChecks >= CALM_CHECKS) {
      spare = 0;
    }
    boolean opens = blockedChecks >= BLOCKED_CHECKS;
    if (opens) {
      blockedChecks = 0;
      spare = Math.min(2 * spare + 1, MAX_SPARE);
    }
    return opens;
  }
}
