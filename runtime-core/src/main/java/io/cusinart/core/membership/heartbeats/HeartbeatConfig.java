package io.cusinart.core.membership.heartbeats;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.membership.PartitionResolver;
import io.cusinart.core.membership.monitoring.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.remote.DeadlineFailureDetector;

/** Configures an actor system so that the {@link HeartbeatMonitor} replaces Pekko's heartbeats. */
public final class HeartbeatConfig {
  /** Role of members that run a {@link HeartbeatMonitor} instead of another failure detector. */
  static final String ROLE = "cusinart-swim";

  private static final String DETECTOR = "pekko.cluster.failure-detector.";
  private static final String ROLES = "pekko.cluster.roles";
  private static final String INTERVAL = "cusinart-heartbeats.interval";

  /** Pekko's timers cannot be turned off, and its scheduler accepts no delay of years. */
  private static final String NEVER = "200 days";

  private HeartbeatConfig() {}

  /**
   * Returns the configuration without Pekko's heartbeats. Returns it unchanged if the application
   * has chosen another failure detector or downing provider, which rely on them.
   */
  public static Config configure(Config config) {
    if (PartitionResolver.stableAfter(config).isEmpty()
        || !config
            .getString(DETECTOR + "implementation-class")
            .equals(DeadlineFailureDetector.class.getName())) {
      return config;
    }
    var roles = new ArrayList<>(config.getStringList(ROLES));
    roles.add(ROLE);
    return ConfigFactory.parseMap(
            Map.ofEntries(
                Map.entry(ROLES, roles),
                Map.entry(INTERVAL, config.getString(DETECTOR + "heartbeat-interval")),
                Map.entry(DETECTOR + "heartbeat-interval", NEVER),
                Map.entry(DETECTOR + "monitored-by-nr-of-members", 1),
                Map.entry(DETECTOR + "implementation-class", ReportedDetector.class.getName()),
                // The monitor triggers the reaper when its reports change.
                Map.entry("pekko.cluster.unreachable-nodes-reaper-interval", "5s")))
        .withFallback(config);
  }

  /**
   * Returns the deadlines of the monitor; empty if Pekko sends the heartbeats.
   *
   * @param removeAfter the silence after which a member is removed, including the resolver's delay
   */
  public static Optional<Deadlines> deadlines(Config config, Duration removeAfter) {
    if (!config.hasPath(INTERVAL)) {
      return Optional.empty();
    }
    Duration interval = config.getDuration(INTERVAL);
    Duration pause = config.getDuration(DETECTOR + "acceptable-heartbeat-pause");
    return PartitionResolver.stableAfter(config)
        .map(delay -> new Deadlines(interval, interval.plus(pause), removeAfter.minus(delay)));
  }
}
