package io.cusinart.benchmarks.harness;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Computes a job's duration with one shared FIFO queue and no overhead: a free thread immediately
 * takes the next task (Graham's list scheduling). The running tasks of a killed worker immediately
 * return to the head of the queue. Times are milliseconds since the job's start. Stateless.
 */
final class IdealQueue {

  /** The times of a worker's events, each of which may be {@link Job#NEVER}. */
  record Worker(long joins, long slows, long dies) {}

  private record FreeThread(Worker worker, long since) {}

  private record Retry(int millis, long since) {}

  private IdealQueue() {}

  /** Returns the time at which the last task ends. At least one worker must join and survive. */
  static long makespan(List<Integer> tasks, List<Worker> workers, int threadsPerWorker) {
    var threads = new PriorityQueue<FreeThread>(Comparator.comparingLong(FreeThread::since));
    for (Worker worker : workers) {
      threads.addAll(Collections.nCopies(threadsPerWorker, new FreeThread(worker, worker.joins())));
    }
    var waiting = new ArrayDeque<>(tasks);
    var retries = new PriorityQueue<Retry>(Comparator.comparingLong(Retry::since));
    long makespan = 0;
    while (!waiting.isEmpty() || !retries.isEmpty()) {
      FreeThread thread = threads.remove();
      Worker worker = thread.worker();
      long start =
          waiting.isEmpty() ? Math.max(thread.since(), retries.element().since()) : thread.since();
      if (start >= worker.dies()) {
        continue;
      }
      boolean retry = !retries.isEmpty() && retries.element().since() <= start;
      int millis = retry ? retries.remove().millis() : waiting.remove();
      long end = start + (start >= worker.slows() ? (long) Job.SLOWDOWN * millis : millis);
      if (end > worker.dies()) {
        retries.add(new Retry(millis, worker.dies()));
      } else {
        threads.add(new FreeThread(worker, end));
        makespan = Math.max(makespan, end);
      }
    }
    return makespan;
  }
}
