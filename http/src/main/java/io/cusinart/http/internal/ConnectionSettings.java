package io.cusinart.http.internal;

import com.typesafe.config.Config;
import io.cusinart.core.settings.ReferenceConf;
import java.time.Duration;
import java.util.List;

/** The settings {@code cusinart.clients}, as {@code reference.conf} describes them. Immutable. */
public record ConnectionSettings(
    Duration idleTimeout, Duration stallTimeout, List<String> allowedHosts) {

  private static final String SECTION = "cusinart.clients";
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  /** Normalizes the names and checks the values. */
  public ConnectionSettings {
    checkTimeout("idle-timeout", idleTimeout);
    checkTimeout("stall-timeout", stallTimeout);
    allowedHosts = AllowedHosts.checkSetting(SECTION + ".allowed-hosts", allowedHosts);
  }

  private static void checkTimeout(String key, Duration value) {
    if (!value.isPositive() || value.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "%s.%s must be above zero and at most %s but is %s"
              .formatted(SECTION, key, MAX_TIMEOUT, value));
    }
  }

  /** Reads the section from a node's configuration, which a program may have built without it. */
  public static ConnectionSettings from(Config config) {
    Config own = (config.hasPath(SECTION) ? config : reference()).getConfig(SECTION);
    return new ConnectionSettings(
        own.getDuration("idle-timeout"),
        own.getDuration("stall-timeout"),
        own.getStringList("allowed-hosts"));
  }

  /** Returns the default settings. */
  public static ConnectionSettings defaults() {
    return from(reference());
  }

  private static Config reference() {
    return ReferenceConf.read("cusinart").withOnlyPath(SECTION).resolve();
  }
}
