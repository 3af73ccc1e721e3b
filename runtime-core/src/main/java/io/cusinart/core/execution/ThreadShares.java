package io.cusinart.core.execution;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Counts the threads of a worker pool that each program occupies. Pure; not thread-safe. */
final class ThreadShares {

  private static final class Count {
    final long program;
    int threads;
    int members;
    boolean quiet;
    long quietSinceNanos;
    boolean stalled;

    Count(long program) {
      this.program = program;
    }
  }

  /** A thread of the pool. It keeps the count of its last program, to spare a look-up per task. */
  final class Member {
    private @Nullable Count count;
    private boolean occupied;

    /** Counts the thread for this program, and for no other. */
    void occupy(long program) {
      release();
      Count next = count;
      if (next == null || next.program != program) {
        leave();
        next = counts.computeIfAbsent(program, Count::new);
        next.members++;
        count = next;
      }
      next.threads++;
      occupied = true;
    }

    /** Records that the body on this thread has ended. */
    void endTask() {
      if (count != null) {
        count.quiet = false;
        count.stalled = false;
      }
    }

    /** Counts the thread for no program. */
    void release() {
      if (occupied && count != null) {
        count.threads--;
      }
      occupied = false;
    }

    /** Releases the thread and forgets its last program. */
    void leave() {
      release();
      if (count != null && --count.members == 0) {
        counts.remove(count.program);
      }
      count = null;
    }
  }

  private final Map<Long, Count> counts = new HashMap<>();
  private int poolThreads = 1;

  Member newMember() {
    return new Member();
  }

  void setPoolThreads(int threads) {
    poolThreads = threads;
  }

  int poolThreads() {
    return poolThreads;
  }

  /** Tests if the pool has several threads, so that programs can have a share each. */
  boolean isDivisible() {
    return poolThreads > 1;
  }

  /**
   * Decides whether a program with running tasks is stalled. Must be called regularly.
   *
   * @param isStalled receives the nanoseconds for which none of its tasks has ended
   */
  void review(long program, long nowNanos, LongPredicate isStalled) {
    Count count = counts.get(program);
    if (count != null) {
      count.quietSinceNanos = count.quiet ? count.quietSinceNanos : nowNanos;
      count.quiet = true;
      count.stalled = isStalled.test(nowNanos - count.quietSinceNanos);
    }
  }

  /** Returns the threads that count towards a program's share; none while it is stalled. */
  int threadsOf(long program) {
    Count count = counts.get(program);
    return count == null || count.stalled ? 0 : count.threads;
  }
}
