package io.cusinart.log.internal.client;

import com.typesafe.config.Config;
import io.cusinart.core.settings.HostName;
import java.time.Duration;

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
