package io.cusinart.core.membership.heartbeats;

import com.typesafe.config.Config;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;

/**
 * The failure detector that Pekko is configured with. Pekko treats a member without a detector as
 * reachable, so the {@link HeartbeatMonitor} registers one for exactly those members that it
 * reports. Stateless.
 */
public final class ReportedDetector implements FailureDetector {
  /** Called by Pekko, which requires these parameters. */
  public ReportedDetector(Config unusedConfig, EventStream unusedEvents) {}

  @Override
  public boolean isAvailable() {
    return false;
  }

  @Override
  public boolean isMonitoring() {
    return true;
  }

  @Override
  public void heartbeat() {}
}
