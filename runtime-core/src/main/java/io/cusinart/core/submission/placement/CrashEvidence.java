package io.cusinart.core.submission.placement;

import io.cusinart.api.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The evidence that a job or a computation has inputs that crash the JVM. Pure and thread-safe.
 *
 * <p>The death of a worker counts until all tasks that were lost with it have a known outcome. An
 * at-most-once task never gets one, and the tasks of a correct at-least-once job soon do.
 */
public final class CrashEvidence {
  /** One death may be a kill, which must not slow a job down. */
  private static final int MAX_DEATHS = 2;

  private final Map<Long, Set<TaskId>> lostByWorker = new HashMap<>();
  private boolean crashed;
  private volatile boolean sufficient;

  /** Creates an empty record. */
  public CrashEvidence() {}

  /** Returns whether all further tasks run in child JVMs. Takes no lock. */
  public boolean isSufficient() {
    return sufficient;
  }

  /** Records that an input has ended a child JVM, or was given up for ending workers. */
  public synchronized void recordCrash() {
    crashed = true;
    sufficient = true;
  }

  /** Records a task that may have run in the JVM of a worker when that died. */
  public synchronized void recordLoss(long incarnation, TaskId task) {
    if (!sufficient || lostByWorker.containsKey(incarnation)) {
      lostByWorker.computeIfAbsent(incarnation, _ -> new HashSet<>()).add(task);
      sufficient = crashed || lostByWorker.size() >= MAX_DEATHS;
    }
  }

  /** Records that a lost task has a known outcome. */
  public synchronized void recordOutcome(TaskId task) {
    lostByWorker.values().removeIf(lost -> lost.remove(task) && lost.isEmpty());
    sufficient = crashed || lostByWorker.size() >= MAX_DEATHS;
  }
}
