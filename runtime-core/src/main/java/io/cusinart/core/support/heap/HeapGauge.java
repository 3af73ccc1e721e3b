package io.cusinart.core.support.heap;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Measures how much of this JVM's heap is in use. Thread-safe; a reading takes a few microseconds.
 *
 * <p>Only a full collection can tell live objects from garbage, so the figure is an estimate. The
 * old generation counts in full, and so do the survivors of the latest collection. Of the objects
 * that were allocated since, the share counts that survived last time.
 */
public final class HeapGauge {

  /**
   * The state of the heap. Immutable.
   *
   * @param usedBytes the estimate, which leaves out young objects that are probably garbage
   * @param occupiedBytes all objects, including garbage
   */
  public record Reading(long usedBytes, long occupiedBytes) {}

  private record Survival(long collections, double share) {}

  private final List<MemoryPoolMXBean> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .toList();

  // Of the heap's pools, only those for long-lived objects support a threshold.
  private final List<MemoryPoolMXBean> young =
      pools.stream().filter(pool -> !pool.isUsageThresholdSupported()).toList();

  // The beans that are left out count phases of a collection, and do not describe its result.
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class).stream()
          .filter(each -> !each.getName().endsWith("Pauses"))
          .filter(each -> !each.getName().contains("Concurrent"))
          .toList();

  private volatile Survival survival = new Survival(0, 1);

  /** Creates a gauge. */
  public HeapGauge() {}

  /** Measures the heap. */
  public Reading read() {
    long occupied = 0;
    long fresh = 0;
    for (MemoryPoolMXBean pool : pools) {
      long used = pool.getUsage().getUsed();
      occupied += used;
      MemoryUsage survivors = young.contains(pool) ? pool.getCollectionUsage() : null;
      fresh += survivors == null ? 0 : Math.max(0, used - survivors.getUsed());
    }
    return new Reading(occupied - (long) (fresh * (1 - survivalShare())), occupied);
  }

  /** Runs a full collection. Blocks, and with most collectors pauses all threads. */
  public void collect() {
    long before = countCollections();
    System.gc();
    if (countCollections() == before) {
      collectByDiagnosticCommand();
    }
  }

  /** Unlike {@link System#gc}, the command also works with {@code -XX:+DisableExplicitGC}. */
  private static void collectByDiagnosticCommand() {
    try {
      var commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
      ManagementFactory.getPlatformMBeanServer().invoke(commands, "gcRun", null, null);
    } catch (JMException failed) {
      throw new IllegalStateException("this JVM cannot be asked to collect garbage", failed);
    }
  }

  private long countCollections() {
    long count = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      count += collector.getCollectionCount();
    }
    return count;
  }

  private double survivalShare() {
    Survival known = survival;
    long collections = countCollections();
    if (collections != known.collections()) {
      double share =
          collectors.stream()
              .map(GarbageCollectorMXBean::getLastGcInfo)
              .filter(Objects::nonNull)
              .filter(info -> sum(young, info.getMemoryUsageBeforeGc()) > 0)
              .max(Comparator.comparingLong(GcInfo::getEndTime))
              .map(this::survivalShareOf)
              .orElse(known.share());
      known = new Survival(collections, share);
      survival = known;
    }
    return known.share();
  }

  private double survivalShareOf(GcInfo collection) {
    Map<String, MemoryUsage> before = collection.getMemoryUsageBeforeGc();
    double freed = (double) (sum(pools, before) - sum(pools, collection.getMemoryUsageAfterGc()));
    return Math.clamp(1 - freed / sum(young, before), 0, 1);
  }

  private static long sum(List<MemoryPoolMXBean> which, Map<String, MemoryUsage> usage) {
    return which.stream()
        .map(pool -> usage.get(pool.getName()))
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }
}
