package io.cusinart.core.execution;

import io.cusinart.core.support.exit.ChildProcesses;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the parked bodies that leave a processor idle. A body does not if it waits for a child
 * process or a thread of its own that computes, or for a class that another thread loads. Used only
 * by the sweep.
 *
 * <p>The threads of a body are those in the group of its own thread; see {@link PoolThreads}. Its
 * processes are known only in shipped code. The other children of the JVM are assumed to belong to
 * the bodies that are in {@link Process#waitFor}.
 */
final class ParkedBodies {

  /** Number of frames that reach from a parked thread to the call that has parked it. */
  private static final int STACK_DEPTH = 10;

  /** A result is reused for the time for which it has been the same, divided by this number. */
  private static final int REUSE_RATIO = 4;

  private static final long MAX_REUSE_NANOS = 1_000_000_000;

  /**
   * The result of an inspection.
   *
   * @param idle the bodies for which nothing computes
   * @param doubtful the number of other bodies for which that is only presumed
   */
  record Result(Set<TaskAttempt> idle, int doubtful) {
    static final Result NONE = new Result(Set.of(), 0);
  }

  /** The ids of the JVM's children that compute, and of those whose CPU time is unknown. */
  private record Children(Set<Long> computing, Set<Long> unmeasured) {
    static final Children NONE = new Children(Set.of(), Set.of());
  }

  private enum Wait {
    PROCESS,
    CLASS
  }

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final CpuSamples threadTimes = new CpuSamples();
  private final CpuSamples processTimes = new CpuSamples();
  private final PoolThreads pool;
  private final Function<ProcessHandle, Optional<Duration>> cpuTimes;
  private List<RunningBody> lastParked = List.of();
  private Result last = Result.NONE;
  private long changedNanos;
  private long inspectedNanos;

  ParkedBodies(PoolThreads pool, Function<ProcessHandle, Optional<Duration>> cpuTimes) {
    this.pool = pool;
    this.cpuTimes = cpuTimes;
  }

  /** Inspects the bodies, but less often while nothing changes, since it may read all processes. */
  Result inspect(List<RunningBody> bodies, long nowNanos) {
    List<RunningBody> parked =
        bodies.stream().filter(each -> Worker.isParked(each.thread())).toList();
    boolean same = parked.equals(lastParked);
    long reuseNanos = Math.min(MAX_REUSE_NANOS, (inspectedNanos - changedNanos) / REUSE_RATIO);
    if (!same || nowNanos - inspectedNanos >= reuseNanos) {
      threadTimes.startRound(nowNanos);
      processTimes.startRound(nowNanos);
      Result result = parked.isEmpty() ? Result.NONE : classify(parked, bodies);
      changedNanos = same && result.equals(last) ? changedNanos : nowNanos;
      inspectedNanos = nowNanos;
      lastParked = parked;
      last = result;
    }
    return last;
  }

  private Result classify(List<RunningBody> parked, List<RunningBody> all) {
    Map<Thread, List<Thread>> started =
        pool.startedBy(parked.stream().map(RunningBody::thread).toList());
    Map<Long, Wait> waits =
        findWaits(
            Stream.concat(
                started.keySet().stream(), started.values().stream().flatMap(List::stream)));
    boolean hasChildren =
        waits.containsValue(Wait.PROCESS)
            || parked.stream().flatMap(ParkedBodies::childrenOf).findAny().isPresent();
    Children children = hasChildren ? inspectChildren() : Children.NONE;
    int unowned = countUnowned(children, all);
    var idle = new HashSet<TaskAttempt>();
    int doubtful = 0;
    for (RunningBody body : parked) {
      List<Thread> own = started.getOrDefault(body.thread(), List.of());
      if (childrenOf(body).anyMatch(children.computing()::contains)) {
        continue;
      }
      if (waits.get(body.thread().threadId()) == Wait.CLASS
          || anyComputes(own)
          || childrenOf(body).anyMatch(children.unmeasured()::contains)) {
        doubtful++;
      } else if (unowned > 0 && waitsForUnknownChild(body, own, waits)) {
        unowned--;
        doubtful++;
      } else {
        idle.add(body.attempt());
      }
    }
    return new Result(idle, doubtful);
  }

  /** Counts the children that may compute, and that no body is known to have started. */
  private static int countUnowned(Children children, List<RunningBody> bodies) {
    var unowned = new HashSet<>(children.computing());
    unowned.addAll(children.unmeasured());
    bodies.stream().flatMap(ParkedBodies::childrenOf).forEach(unowned::remove);
    return unowned.size();
  }

  private static Stream<Long> childrenOf(RunningBody body) {
    return body.attempt().processes().stream().filter(Process::isAlive).map(Process::pid);
  }

  private static boolean waitsForUnknownChild(
      RunningBody body, List<Thread> own, Map<Long, Wait> waits) {
    return childrenOf(body).findAny().isEmpty()
        && Stream.concat(Stream.of(body.thread()), own.stream())
            .anyMatch(each -> waits.get(each.threadId()) == Wait.PROCESS);
  }

  /** Returns the waits by thread id. Stacks need a safepoint, so those of sleepers are not read. */
  private Map<Long, Wait> findWaits(Stream<Thread> candidates) {
    long[] ids =
        candidates
            .filter(each ->
                each.getState() == Thread.State.BLOCKED
                    || LockSupport.getBlocker(each) instanceof Condition)
            .mapToLong(Thread::threadId)
            .toArray();
    var waits = new HashMap<Long, Wait>();
    for (ThreadInfo info : threads.getThreadInfo(ids, STACK_DEPTH)) {
      if (info != null) {
        Arrays.stream(info.getStackTrace())
            .flatMap(frame -> waitIn(frame).stream())
            .findFirst()
            .ifPresent(wait -> waits.put(info.getThreadId(), wait));
      }
    }
    return waits;
  }

  private static Optional<Wait> waitIn(StackTraceElement frame) {
    if (frame.getClassName().startsWith("java.lang.Process")) {
      return Optional.of(Wait.PROCESS);
    }
    return frame.getMethodName().equals("loadClass") ? Optional.of(Wait.CLASS) : Optional.empty();
  }

  private boolean anyComputes(List<Thread> own) {
    boolean any = false;
    for (Thread each : own) {
      long id = each.threadId();
      ThreadInfo info = threads.getThreadInfo(id);
      any |= threadTimes.hasAdvanced(id, threads.getThreadCpuTime(id));
      any |= info != null && info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative();
    }
    return any;
  }

  /** Classifies the JVM's children. A descendant counts for the child that it stems from. */
  private Children inspectChildren() {
    ProcessHandle self = ProcessHandle.current();
    var computing = new HashSet<Long>();
    var unmeasured = new HashSet<Long>();
    for (ProcessHandle each : ChildProcesses.descendantsOf(self)) {
      Optional<Duration> time = cpuTimes.apply(each);
      if (time.isEmpty()) {
        ancestorBelow(self, each).ifPresent(child -> unmeasured.add(child.pid()));
      } else if (processTimes.hasAdvanced(each.pid(), time.get().toNanos())
          || KernelThreads.isAwake(each)) {
        ancestorBelow(self, each).ifPresent(child -> computing.add(child.pid()));
      }
    }
    return new Children(computing, unmeasured);
  }

  private static Optional<ProcessHandle> ancestorBelow(ProcessHandle root, ProcessHandle process) {
    return process
        .parent()
        .flatMap(
            parent -> parent.equals(root) ? Optional.of(process) : ancestorBelow(root, parent));
  }
}
