package io.cusinart.state.replica;

import io.cusinart.core.services.Scheduler;
import io.cusinart.core.submission.task.RetryBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The workers that are due for one kind of request, in the order of their turns. A token bucket
 * keeps the number of requests from growing with the cluster. It has room for two requests to each
 * worker, so only a sustained load is delayed. Thread-safe.
 */
final class PacedRequests {

  /** The requests that each task adds. With at most this many other workers, none is delayed. */
  static final int PER_TASK = 8;

  /** Raised to the number of workers, so that each has its turn within a second. */
  static final int PER_SECOND = 160;

  private final Scheduler scheduler;
  private final BiPredicate<ReplicaLink, Long> isNeeded;
  private final Map<ReplicaLink, Long> due = new LinkedHashMap<>();
  private RetryBudget budget = new RetryBudget(0, 0);
  private int workers;

  /**
   * Creates an empty queue.
   *
   * @param isNeeded tests whether a request with a number is still of use; must take no lock
   */
  PacedRequests(Scheduler scheduler, BiPredicate<ReplicaLink, Long> isNeeded) {
    this.scheduler = scheduler;
    this.isNeeded = isNeeded;
  }

  /** Sets the links to all other workers. */
  synchronized void setLinks(Collection<ReplicaLink> links) {
    due.keySet().retainAll(links);
    if (workers != links.size()) {
      workers = links.size();
      budget =
          new RetryBudget(
              scheduler.nanoTime(), PER_TASK, Math.max(PER_SECOND, workers), 2.0 * workers);
    }
  }

  /** Adds a request. A worker that is already due keeps its place, with the higher number. */
  synchronized void add(ReplicaLink link, long number) {
    due.merge(link, number, Math::max);
  }

  /** Allows the requests of one more task. */
  synchronized void deposit() {
    budget.deposit();
  }

  /** Removes and returns the links on which a request may be sent now. */
  synchronized List<ReplicaLink> takeAllowed() {
    var allowed = new ArrayList<ReplicaLink>();
    for (var turns = due.entrySet().iterator(); turns.hasNext(); turns.remove()) {
      Map.Entry<ReplicaLink, Long> next = turns.next();
      if (isNeeded.test(next.getKey(), next.getValue())) {
        if (workers > PER_TASK && !budget.withdraw(scheduler.nanoTime())) {
          break;
        }
        allowed.add(next.getKey());
      }
    }
    return allowed;
  }

  synchronized boolean isEmpty() {
    return due.isEmpty();
  }
}
