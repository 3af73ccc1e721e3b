package io.cusinart.core.node.programs;

import io.cusinart.core.code.BuildRemains;
import io.cusinart.core.code.UserFrames;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.node.programs.Leftover.Kind;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds out where stuck tasks and kept threads are, and whether they compute. Not thread-safe. */
final class ThreadWatch {
  /** Many tasks and threads end by themselves within this time, and are never reported. */
  static final long GRACE_NANOS = 3_000_000_000L;

  /** A thread counts as computing for this many inspections, in case it gets no processor. */
  private static final int COMPUTING_ROUNDS = 15;

  /** The CPU time between two inspections from which a thread computes in any state. */
  private static final long MIN_CPU_NANOS = 10_000_000;

  private static final Pattern IO_CLASS = Pattern.compile("(java\\.io|java\\.net|sun\\.nio)\\..*");

  private static final class Observed {
    final long sinceNanos;

    /** Kept once it is known, so that a loop does not change the labels of the metric. */
    Optional<String> line;

    long cpuNanos = -1;
    int computingRounds;

    Observed(Thread thread, long nowNanos) {
      this.sinceNanos = nowNanos;
      this.line = UserFrames.lineOf(thread.getStackTrace());
    }
  }

  /**
   * A thread to inspect.
   *
   * @param kind its kind unless it is a runaway
   * @param name its source if the stack has no line of the user
   */
  record Suspect(Kind kind, long program, Thread thread, String name) {
    static Optional<Suspect> of(RunningAttempt stuck) {
      return stuck
          .thread()
          .map(each ->
              new Suspect(Kind.STUCK_TASKS, stuck.program(), each, Leftover.sourceOf(stuck)));
    }

    static Suspect of(BuildRemains.KeptThread kept) {
      String name = "thread " + kept.thread().getName().replaceAll("[0-9]+", "*");
      Kind kind = kept.ofLibrary() ? Kind.LIBRARY_THREADS : Kind.THREADS;
      return new Suspect(kind, kept.program(), kept.thread(), name);
    }
  }

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final Map<Long, Observed> observed = new HashMap<>();

  /**
   * Returns the merged leftovers. To be called about once a second.
   *
   * @param urgent whether to include the threads that are still in their grace period
   */
  List<Leftover> inspect(
      List<Suspect> suspects, LongPredicate hasEnded, boolean urgent, long nowNanos) {
    observed
        .keySet()
        .retainAll(
            suspects.stream().map(each -> each.thread().threadId()).collect(Collectors.toSet()));
    var found = new ArrayList<Leftover>();
    for (Suspect each : suspects) {
      Observed state = observe(each.thread(), nowNanos);
      boolean runaway =
          state.computingRounds > 0
              && (each.kind() == Kind.STUCK_TASKS || state.line.isPresent())
              && hasEnded.test(each.program());
      if (urgent || nowNanos - state.sinceNanos >= GRACE_NANOS) {
        found.add(
            new Leftover(
                runaway ? Kind.RUNAWAY_TASKS : each.kind(),
                each.program(),
                state.line.orElse(each.name()),
                1));
      }
    }
    return Leftover.merge(found);
  }

  private Observed observe(Thread thread, long nowNanos) {
    Observed state =
        observed.computeIfAbsent(thread.threadId(), _ -> new Observed(thread, nowNanos));
    state.computingRounds = Math.max(0, state.computingRounds - 1);
    if (thread.isVirtual() ? virtualThreadComputes(thread) : computes(thread, state)) {
      state.computingRounds = COMPUTING_ROUNDS;
      state.line = state.line.or(() -> UserFrames.lineOf(thread.getStackTrace()));
    }
    return state;
  }

  /** A thread that reads a socket or waits for a static initializer is runnable too. */
  private boolean computes(Thread thread, Observed state) {
    long before = state.cpuNanos;
    state.cpuNanos = threads.getThreadCpuTime(thread.threadId());
    if (before < 0 || state.cpuNanos <= before) {
      return false;
    }
    ThreadInfo info = threads.getThreadInfo(thread.threadId());
    return state.cpuNanos - before >= MIN_CPU_NANOS
        || (info != null && info.getThreadState() == Thread.State.RUNNABLE && !info.isInNative());
  }

  /** The JVM does not measure the CPU time of virtual threads. */
  private static boolean virtualThreadComputes(Thread thread) {
    return thread.getState() == Thread.State.RUNNABLE
        && Arrays.stream(thread.getStackTrace())
            .limit(1)
            .noneMatch(
                top -> top.isNativeMethod() && IO_CLASS.matcher(top.getClassName()).matches());
  }
}
