package io.cusinart.childjvms.driver;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings {@code cusinart.drivers}, which {@code reference.conf} describes. Immutable.
 *
 * @param countsAllFiles whether {@code maxStoreBytes} limits working directories and output in
 *     addition to uploads, which it does if the user has set it
 * @param inherited the worker's values of the settings that must be the same on all members
 */
public record DriverSettings(
    int maxRunning,
    long maxHeapBytes,
    int firstPort,
    long maxOutputBytes,
    long maxStoreBytes,
    boolean countsAllFiles,
    Duration retention,
    Map<String, String> inherited) {

  static final String SECTION = "cusinart.drivers.";

  private static final long MIB = 1 << 20;
  private static final long MAX_BYTES = 1L << 40;

  private static final List<String> INHERITED =
      List.of(
          "cusinart.serialization.max-bytes",
          "cusinart.serialization.max-depth",
          "cusinart.cluster.remove-after",
          "cusinart.files.lease",
          "cusinart.kvs.shards",
          "cusinart.log-service.shards");

  /** Throws {@link IllegalArgumentException} if a value is out of range. */
  public DriverSettings {
    inherited = Map.copyOf(inherited);
    requireRange("max-running", maxRunning, 0, 100);
    requireRange("max-heap", maxHeapBytes, 64 * MIB, MAX_BYTES);
    requireRange("first-port", firstPort, 0, 65_536 - 2 * maxRunning);
    requireRange("max-output-bytes", maxOutputBytes, MIB, MAX_BYTES);
    requireRange("max-store-bytes", maxStoreBytes, MIB, MAX_BYTES);
    if (retention.toMinutes() < 1 || retention.compareTo(Duration.ofDays(365)) > 0) {
      throw new IllegalArgumentException(
          "%sretention must be 1 minute to 365 days but is %s".formatted(SECTION, retention));
    }
  }

  /** Reads and validates the settings. */
  public static DriverSettings from(Config config) {
    return new DriverSettings(
        config.getInt(SECTION + "max-running"),
        config.getBytes(SECTION + "max-heap"),
        config.getInt(SECTION + "first-port"),
        config.getBytes(SECTION + "max-output-bytes"),
        config.getBytes(SECTION + "max-store-bytes"),
        !config
            .getValue(SECTION + "max-store-bytes")
            .origin()
            .description()
            .contains("reference.conf"),
        config.getDuration(SECTION + "retention"),
        INHERITED.stream()
            .filter(config::hasPath)
            .collect(Collectors.toMap(key -> key, config::getString)));
  }

  private static void requireRange(String key, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s%s must be %s to %s but is %s".formatted(SECTION, key, min, max, value));
    }
  }
}
