package io.cusinart.core.health;

import io.cusinart.core.services.HealthIssue;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/**
 * A node's own health report and those of its peers. Thread-safe.
 *
 * @param reasons supplies this node's current issues
 * @param others the reports of the other nodes
 * @param clock the wall clock, which other nodes compare with theirs
 */
public record HealthReports(
    Supplier<List<HealthIssue>> reasons, PeerHealthReports others, InstantSource clock) {

  /** The check that warns while a worker is to be removed once its long tasks have ended. */
  public static final String RETIRING_CHECK = "retiring";

  /** Tests if a worker, which may be this node, should get only the tasks that no other may run. */
  public boolean isRetiring(long incarnation, boolean self) {
    return (self ? reasons.get() : others.reasonsOf(incarnation))
        .stream().anyMatch(each -> each.check().equals(RETIRING_CHECK));
  }

  /** Returns this node's current report. */
  public HealthReport own() {
    return new HealthReport(clock.millis(), reasons.get());
  }
}
