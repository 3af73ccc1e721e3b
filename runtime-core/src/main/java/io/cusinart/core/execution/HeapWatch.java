package io.cusinart.core.execution;

import com.sun.management.ThreadMXBean;
import io.cusinart.api.internal.IsolatedComputation;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the task that fills the heap, and warns the submitters while the node still can. A thread
 * cannot be stopped, so the node may die all the same, but then its other tasks are not blamed.
 * {@link #sweep} is called by one thread at a time.
 *
 * <p>An attempt is a suspect if the old generation takes half of the heap, has grown by a third of
 * the heap since the attempt started, and the attempt's thread has allocated a quarter of the heap.
 * The JVM does not count the allocations of virtual threads, so blocking tasks are suspects only if
 * no other task is. A task that declares memory is no suspect while the growth is within the
 * declarations of the running tasks. The growth of the node's shared results proves nothing against
 * a task, because they are written to disk beyond their limit.
 */
final class HeapWatch {
  private static final Logger LOG = LoggerFactory.getLogger(HeapWatch.class);
  private static final long WARNING_NANOS = 10_000_000_000L;

  /**
   * The size of the old generation.
   *
   * @param usedBytes now, including garbage
   * @param liveBytes after it was last collected
   */
  record Reading(long usedBytes, long liveBytes) {}

  /**
   * The state at the start of an attempt.
   *
   * @param peakResultBytes the most heap that shared results have taken since
   */
  private record Baseline(
      Reading heap, long allocatedBytes, long resultBytes, long peakResultBytes) {

    /** Starts again after a collection, since the heap may have held an earlier task's garbage. */
    Baseline update(Reading now, long nowResultBytes) {
      long peak = Math.max(peakResultBytes, nowResultBytes);
      return now.usedBytes() < heap.usedBytes()
          ? new Baseline(now, allocatedBytes, nowResultBytes, nowResultBytes)
          : new Baseline(heap, allocatedBytes, resultBytes, peak);
    }

    long resultGrowth() {
      return peakResultBytes - resultBytes;
    }
  }

  /**
   * The suspects at one moment.
   *
   * @param ends the time at which each of them has ended, if it has
   */
  private record Warning(Set<AttemptKey> suspects, long nanos, Map<AttemptKey, Long> ends) {

    Warning(Set<AttemptKey> suspects, long nanos) {
      this(suspects, nanos, new ConcurrentHashMap<>());
    }

    boolean hadSuspectAfter(long sinceNanos) {
      return suspects.stream().map(ends::get).anyMatch(end -> end == null || end - sinceNanos > 0);
    }
  }

  private final long maxBytes;
  private final Supplier<Reading> heap;
  private final ToLongFunction<Thread> allocations;
  private Map<AttemptKey, Baseline> baselines = Map.of();
  private final Map<Thread, Long> allocatedByThread = new WeakHashMap<>();
  private Reading previous;
  private Set<AttemptKey> logged = Set.of();
  private volatile LongSupplier resultBytes = () -> 0;
  private volatile Warning warning = new Warning(Set.of(), 0);

  /** Creates a watch. {@code allocations} returns a thread's total bytes, or -1 if unknown. */
  HeapWatch(long maxBytes, Supplier<Reading> heap, ToLongFunction<Thread> allocations) {
    this.maxBytes = maxBytes;
    this.heap = heap;
    this.allocations = allocations;
    this.previous = heap.get();
  }

  static HeapWatch ofThisJvm() {
    // Of the heap's pools, only those for long-lived objects support a threshold.
    List<MemoryPoolMXBean> old =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();
    return new HeapWatch(
        Runtime.getRuntime().maxMemory(),
        () ->
            new Reading(
                sum(old, MemoryPoolMXBean::getUsage),
                sum(old, MemoryPoolMXBean::getCollectionUsage)),
        thread ->
            ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                    && threads.isThreadAllocatedMemorySupported()
                ? threads.getThreadAllocatedBytes(thread.threadId())
                : -1);
  }

  /** Sets the function that returns the heap that shared results take. It must not block. */
  void measureResultsWith(LongSupplier bytes) {
    resultBytes = bytes;
  }

  private static long sum(
      List<MemoryPoolMXBean> pools, Function<MemoryPoolMXBean, MemoryUsage> usage) {
    return pools.stream().map(usage).filter(Objects::nonNull).mapToLong(MemoryUsage::getUsed).sum();
  }

  /**
   * Returns whether another attempt has recently been suspected of filling the heap, and was still
   * running when this one started.
   */
  boolean blamesAnother(AttemptKey attempt, long startedNanos, long nowNanos) {
    Warning last = warning;
    return nowNanos - last.nanos() < WARNING_NANOS
        && !last.suspects().contains(attempt)
        && last.hadSuspectAfter(startedNanos);
  }

  /** Records that an attempt's code has returned, so that its memory can be collected. */
  void onEnded(AttemptKey attempt) {
    Warning last = warning;
    if (!last.suspects().isEmpty() && last.suspects().contains(attempt)) {
      last.ends().put(attempt, System.nanoTime());
    }
  }

  /** Sends a warning for each of the attempts if the heap has grown and there is a suspect. */
  void sweep(Collection<TaskAttempt> attempts, long nowNanos) {
    Reading now = heap.get();
    long results = resultBytes.getAsLong();
    var next = new HashMap<AttemptKey, Baseline>();
    var allocating = new HashSet<AttemptKey>();
    var unmeasured = new HashSet<AttemptKey>();
    boolean live = false;
    long declaredBytes = declaredBytes(attempts);
    for (TaskAttempt attempt : attempts) {
      Thread thread = attempt.thread();
      if (thread == null) {
        continue;
      }
      AttemptKey key = attempt.task().key();
      long allocated = thread.isVirtual() ? -1 : allocations.applyAsLong(thread);
      long before = Objects.requireNonNullElse(allocatedByThread.put(thread, allocated), 0L);
      Baseline start =
          baselines.getOrDefault(key, new Baseline(previous, before, results, results));
      Baseline updated = start.update(now, results);
      next.put(key, updated);
      boolean declared =
          attempt.task().memoryBytes() > 0
              && now.usedBytes() - start.heap().usedBytes() <= declaredBytes + maxBytes / 16;
      if (declared || !hasFilled(start.heap().usedBytes(), now.usedBytes())) {
        continue;
      }
      if (allocated < 0) {
        unmeasured.add(key);
      } else if (allocated - start.allocatedBytes() >= maxBytes / 4) {
        allocating.add(key);
        live = hasFilled(start.heap().usedBytes() + updated.resultGrowth(), now.liveBytes());
      }
    }
    Set<AttemptKey> suspects = allocating.isEmpty() ? unmeasured : allocating;
    if (!suspects.isEmpty() && now.usedBytes() - previous.usedBytes() > maxBytes / 100) {
      warn(attempts, new Warning(suspects, nowNanos), live && suspects.size() == 1);
      // Spilled results and dropped tables fill the old generation with garbage all the time.
      if (results == 0 || now.liveBytes() - results >= maxBytes / 3) {
        log(attempts, suspects);
      }
    }
    baselines = next;
    previous = now;
  }

  private static long declaredBytes(Collection<TaskAttempt> attempts) {
    return attempts.stream()
        .filter(attempt -> attempt.task().memoryBytes() > 0 && attempt.thread() != null)
        .mapToLong(attempt -> attempt.task().memoryBytes())
        .sum();
  }

  private boolean hasFilled(long beforeBytes, long nowBytes) {
    return nowBytes >= maxBytes / 2 && nowBytes - beforeBytes >= maxBytes / 3;
  }

  private void warn(Collection<TaskAttempt> attempts, Warning next, boolean proven) {
    warning = next;
    for (TaskAttempt attempt : attempts) {
      AttemptKey key = attempt.task().key();
      boolean suspect = next.suspects().contains(key);
      attempt.tell(new Reply.HeapWarning(key, suspect, suspect && proven));
    }
  }

  private void log(Collection<TaskAttempt> attempts, Set<AttemptKey> suspects) {
    if (!suspects.equals(logged)) {
      logged = suspects;
      LOG.warn(
          "The heap of [{}] MiB is filling up, probably because of one of the tasks {}; use less memory in a task or raise the heap with `up --heap` or -Xmx; "
              + IsolatedComputation.ADVICE,
          maxBytes >> 20,
          attempts.stream()
              .filter(attempt -> suspects.contains(attempt.task().key()))
              .map(attempt -> new RunningAttempt(attempt).currentTask())
              .limit(3)
              .toList());
    }
  }
}
