package io.cusinart.core.health;

import io.cusinart.core.services.HealthIssue;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The latest health reports of other nodes. Thread-safe. */
public final class PeerHealthReports {

  /** Delays a node's readiness. It is no fault, so {@link #reasonsOf} omits it. */
  public static final HealthIssue STARTING =
      HealthIssue.blocks("start", "the node's services are starting");

  private record ReceivedReport(HealthReport report, long skewMillis) {}

  private final Map<Long, ReceivedReport> reports = new ConcurrentHashMap<>();

  /** Stores the report of a node and the difference of its clock to ours. */
  void put(long incarnation, HealthReport report, long skewMillis) {
    reports.put(incarnation, new ReceivedReport(report, skewMillis));
  }

  /** Removes the report of a node that is no longer checked. */
  void remove(long incarnation) {
    reports.remove(incarnation);
  }

  /** Removes the reports of all other incarnations. */
  void retainAll(Set<Long> incarnations) {
    reports.keySet().retainAll(incarnations);
  }

  /** Returns the health issues in the latest report of a node; empty if there is none. */
  public List<HealthIssue> reasonsOf(long incarnation) {
    ReceivedReport last = reports.get(incarnation);
    return last == null
        ? List.of()
        : last.report().reasons().stream().filter(each -> !each.equals(STARTING)).toList();
  }

  /**
   * Returns the minimum difference of each node's clock to ours in milliseconds, positive if it is
   * ahead.
   */
  public Collection<Long> skewsMillis() {
    return reports.values().stream().map(ReceivedReport::skewMillis).toList();
  }
}
