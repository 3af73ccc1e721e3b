package io.cusinart.core.submission;

import io.cusinart.core.submission.placement.JobWindow;
import io.cusinart.core.submission.scheduling.ClusterView;
import io.cusinart.core.submission.scheduling.WorkerWindows;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The number of tasks that the workers can run at once, and the limits of the submitter that follow
 * from it. Thread-safe; only the submitter actor updates it.
 */
final class ClusterSlots implements JobWindow.Source {

  private record Count(int processors, int cpu, int blocking) {
    int slots(boolean ofBlockingPool) {
      return ofBlockingPool ? blocking : cpu;
    }

    JobWindow window(boolean ofBlockingPool) {
      return JobWindow.of(processors, slots(ofBlockingPool));
    }
  }

  private final ClusterViewBuilder views;
  private final WorkerWindows windows;
  private final InFlightLimiter inFlight;
  private final Executor executor;
  private final Set<Runnable> waiters = ConcurrentHashMap.newKeySet();
  private volatile Count count = new Count(1, 0, 0);

  /** Creates the slots of an empty cluster. Waiting jobs are resumed on {@code executor}. */
  ClusterSlots(
      ClusterViewBuilder views,
      WorkerWindows windows,
      InFlightLimiter inFlight,
      Executor executor) {
    this.views = views;
    this.windows = windows;
    this.inFlight = inFlight;
    this.executor = executor;
  }

  /**
   * Counts the slots with the latest load reports, and resumes the jobs whose windows have changed.
   */
  void update() {
    views.publishLoads();
    ClusterView view = views.view();
    Count before = count;
    var now = new Count(view.processors(), windows.slots(view, false), windows.slots(view, true));
    if (now.equals(before)) {
      return;
    }
    count = now;
    inFlight.followSlots((long) now.cpu() + now.blocking());
    if (!now.window(false).equals(before.window(false))
        || !now.window(true).equals(before.window(true))) {
      InFlightLimiter.wakeAll(waiters, executor);
    }
  }

  /** Returns the slots of all cpu pools, or of all blocking pools. */
  int of(boolean blocking) {
    return count.slots(blocking);
  }

  @Override
  public JobWindow window(boolean blocking, Runnable wake) {
    waiters.add(wake);
    return count.window(blocking);
  }

  /**
   * Leaves a batch for every slot, in case the inputs wait. A limit below the slots thus allows no
   * batch, by which a job could exceed it. A recalled batch must fall into single inputs. The first
   * window of a job is not batched, because its inputs may wait although earlier jobs did not.
   */
  @Override
  public int maxBlockingBatch(long capacity, long read) {
    int slots = count.blocking();
    return slots == 0 || read <= count.window(true).batches()
        ? 1
        : Math.clamp(Math.min(capacity, inFlight.mapLimit()) / slots, 1, BatchSplitter.PARTS);
  }

  @Override
  public void removeWaiter(Runnable wake) {
    waiters.remove(wake);
  }
}
