package io.cusinart.dashboard.internal;

import com.typesafe.config.Config;
import io.cusinart.core.settings.HostName;
import io.cusinart.http.internal.AllowedHosts;
import java.util.List;

/** The settings of the section {@code cusinart.dashboard}. Immutable. */
public record DashboardSettings(String host, int port, List<String> allowedHosts) {
  static final String SECTION = "cusinart.dashboard";

  /** Normalizes the names and checks the values. */
  public DashboardSettings {
    host = HostName.normalize(host);
    allowedHosts = AllowedHosts.checkSetting(SECTION + ".allowed-hosts", allowedHosts);
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "%s.port must be 0 to 65535 but is %s".formatted(SECTION, port));
    }
  }

  /** Reads the section from a node's configuration. */
  public static DashboardSettings from(Config config) {
    Config own = config.getConfig(SECTION);
    return new DashboardSettings(
        own.getString("host"), own.getInt("port"), own.getStringList("allowed-hosts"));
  }

  /** Returns these settings with a port that the operating system selects. */
  public DashboardSettings withFreePort() {
    return new DashboardSettings(host, 0, allowedHosts);
  }
}
