package io.cusinart.dashboard.internal;

import io.cusinart.core.node.memory.MemoryReport;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory of replicated state on one worker. Immutable.
 *
 * @param limitBytes the lowest limit of all workers, because each of them holds the whole state
 */
record StateUsage(String node, long bytes, long limitBytes) {

  private static final String SERVICE = "state";

  /** Returns the usage of those workers that run replicated state. */
  static List<StateUsage> of(List<MemoryReport> reports) {
    var workers = new ArrayList<StateUsage>();
    for (MemoryReport report : reports) {
      report
          .usageOf(SERVICE)
          .filter(MemoryReport.Usage::hasReplicas)
          .ifPresent(own ->
              workers.add(new StateUsage(report.node(), own.storedBytes(), own.limitBytes())));
    }
    long limit = workers.stream().mapToLong(StateUsage::limitBytes).min().orElse(0);
    return workers.stream().map(each -> new StateUsage(each.node(), each.bytes(), limit)).toList();
  }
}
