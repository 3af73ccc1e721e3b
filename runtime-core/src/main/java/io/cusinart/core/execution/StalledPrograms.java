package io.cusinart.core.execution;

import io.cusinart.core.submission.placement.ShareLapse;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the programs whose tasks may be waiting in system calls for their own queued tasks. A pool
 * does not grow for such waits, so the share of the program lapses until one of its tasks ends.
 * Guarded by the pool's lock.
 *
 * <p>A program keeps to its share if one of its bodies computes. So it does if its submitter holds
 * further tasks, because all of them could not run at once even on idle workers.
 */
final class StalledPrograms {

  private StalledPrograms() {}

  /**
   * Reviews the programs of these bodies.
   *
   * @param bodies those that are not parked and idle, for which the pool grows
   * @param backlogged the submitters that hold further tasks
   */
  static void review(
      List<RunningBody> bodies, NestedQueue<?> queue, Set<Long> backlogged, long nowNanos) {
    Map<Long, List<RunningBody>> byProgram =
        bodies.stream().collect(Collectors.groupingBy(each -> each.attempt().program()));
    ThreadShares shares = queue.threadShares();
    byProgram.forEach((program, own) ->
        shares.review(
            program,
            nowNanos,
            quietNanos ->
                queue.size() > 0
                    && own.stream().allMatch(each -> isStalled(each, backlogged, quietNanos))));
  }

  private static boolean isStalled(RunningBody body, Set<Long> backlogged, long quietNanos) {
    return ShareLapse.isDue(quietNanos, body.attempt().predictedNanos())
        && !backlogged.contains(body.attempt().id().submitter())
        && isInSystemCall(body);
  }

  private static boolean isInSystemCall(RunningBody body) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(body.thread().threadId());
    return info != null
        && info.isInNative()
        && body.kernelThread().filter(KernelThreads::isAwake).isEmpty();
  }
}
