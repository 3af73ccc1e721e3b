package io.cusinart.log.internal.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.core.settings.HostName;
import io.cusinart.core.settings.ReferenceConf;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings {@code cusinart.log-service}, as {@code reference.conf} describes them. Immutable.
 *
 * @param acl the path of a file; empty for none
 */
public record LogServiceSettings(
    String host,
    int port,
    String acl,
    int shards,
    int replicas,
    Duration replaceAfter,
    long minFreeBytes) {

  public static final String SECTION = "cusinart.log-service";

  /** Checks all ranges. */
  public LogServiceSettings {
    host = HostName.normalize(host);
    checkRange("port", port, 0, 65_535);
    checkRange("shards", shards, 1, 64);
    checkRange("replicas", replicas, 1, 7);
    checkRange("min-free-space", minFreeBytes, 32L << 20, 1L << 50);
    if (!replaceAfter.isPositive() || replaceAfter.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "%s.replace-after must be above zero and at most %s but is %s"
              .formatted(SECTION, Duration.ofDays(1), replaceAfter));
    }
  }

  private static void checkRange(String key, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s.%s must be %s to %s but is %s".formatted(SECTION, key, min, max, value));
    }
  }

  /**
   * Reads the settings of a node that serves probes at this address. The default port gives way to
   * them, since 8080 is the usual port of both.
   */
  public static LogServiceSettings from(Config config, Optional<InetSocketAddress> probes) {
    LogServiceSettings settings = from(config);
    String key = SECTION + ".port";
    boolean isDefault = ReferenceConf.isDefault(config, key);
    return isDefault && probes.filter(settings::collidesWith).isPresent()
        ? from(config.withValue(key, ConfigValueFactory.fromAnyRef(settings.port() + 1)))
        : settings;
  }

  private boolean collidesWith(InetSocketAddress other) {
    var own = new InetSocketAddress(host, port);
    return port == other.getPort()
        && !own.isUnresolved()
        && (own.equals(other)
            || own.getAddress().isAnyLocalAddress()
            || other.getAddress().isAnyLocalAddress());
  }

  public static LogServiceSettings from(Config config) {
    Config log = config.getConfig(SECTION);
    return new LogServiceSettings(
        log.getString("host"),
        log.getInt("port"),
        log.getString("acl"),
        log.getInt("shards"),
        log.getInt("replicas"),
        log.getDuration("replace-after"),
        log.getBytes("min-free-space"));
  }
}
