package io.cusinart.core.submission;

import io.cusinart.core.submission.task.TaskStateMachine;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tasks that wait because the queues of their workers were full. Each attempt that ends on such
 * a worker makes room for one of them, so they are sent again at the rate at which the worker
 * completes tasks (self-clocking; Jacobson, "Congestion Avoidance and Control", SIGCOMM 1988). If
 * no attempt of this submitter ends there, {@link TaskSweeper} tries again after a second.
 *
 * <p>Thread-safe. The lock of a task is always taken before that of this object. The engine's
 * limits for tasks in flight also bound the number of these tasks.
 */
final class RefusedTasks {

  private record Pool(long incarnation, boolean blocking) {}

  private final TaskDriver driver;
  private final Map<Pool, SequencedSet<PendingTask>> tasksByPool = new HashMap<>();
  private final Map<PendingTask, List<Pool>> poolsByTask = new HashMap<>();

  /** One element for each attempt that has ended since the last {@link #resend}. */
  private final Queue<Pool> freed = new ArrayDeque<>();

  private volatile Runnable resender = () -> {};
  private volatile boolean empty = true;

  RefusedTasks(TaskDriver driver) {
    this.driver = driver;
  }

  /** Sets the action that has {@link #resend} called soon. It must not block. */
  void setResender(Runnable action) {
    resender = action;
  }

  /** Lets a task wait for room on any of these workers. Needs the lock of the task. */
  synchronized void add(PendingTask entry, Set<Long> incarnations) {
    remove(entry);
    List<Pool> pools = incarnations.stream().map(each -> poolOf(entry, each)).toList();
    poolsByTask.put(entry, pools);
    pools.forEach(pool -> tasksByPool.computeIfAbsent(pool, _ -> new LinkedHashSet<>()).add(entry));
    empty = false;
  }

  private static Pool poolOf(PendingTask entry, long incarnation) {
    return new Pool(incarnation, entry.task.cost().blocking());
  }

  /** Removes a task, if it waits. */
  void remove(PendingTask entry) {
    if (empty) {
      return;
    }
    synchronized (this) {
      List<Pool> pools = poolsByTask.remove(entry);
      if (pools != null) {
        for (Pool pool : pools) {
          tasksByPool.computeIfPresent(
              pool, (_, tasks) -> tasks.remove(entry) && tasks.isEmpty() ? null : tasks);
        }
        empty = poolsByTask.isEmpty();
      }
    }
  }

  /** Records that an attempt of this task has left a worker's pool. */
  void attemptEnded(PendingTask entry, long incarnation) {
    if (!empty && addFreed(poolOf(entry, incarnation))) {
      resender.run();
    }
  }

  /** Returns whether {@link #resend} must be requested, because it had nothing to do so far. */
  private synchronized boolean addFreed(Pool pool) {
    return tasksByPool.containsKey(pool) && freed.add(pool) && freed.size() == 1;
  }

  /** Places one task again for each attempt that has ended. May run a user's strategy. */
  void resend() {
    for (Pool pool : takeFreed()) {
      PendingTask next;
      do {
        next = takeFirst(pool);
      } while (next != null && !placeIfWaiting(next));
    }
  }

  private synchronized List<Pool> takeFreed() {
    List<Pool> pools = List.copyOf(freed);
    freed.clear();
    return pools;
  }

  private synchronized @Nullable PendingTask takeFirst(Pool pool) {
    SequencedSet<PendingTask> tasks = tasksByPool.get(pool);
    if (tasks == null) {
      return null;
    }
    PendingTask first = tasks.getFirst();
    remove(first);
    return first;
  }

  /** Returns false for a task that has been sent or has ended in the meantime. */
  private boolean placeIfWaiting(PendingTask entry) {
    synchronized (entry) {
      driver.cancelIfOverdue(entry);
      if (!entry.machine.isParked() || entry.machine.hasEnded()) {
        return false;
      }
      entry.machine.forgetRefusals();
      driver.applyEvent(entry, TaskStateMachine::retryPlacement);
      return true;
    }
  }
}
