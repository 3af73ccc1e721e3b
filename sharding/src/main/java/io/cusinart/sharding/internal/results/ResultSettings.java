package io.cusinart.sharding.internal.results;

import com.typesafe.config.Config;
import io.cusinart.core.console.LiveSetting;
import java.time.Duration;

/**
 * The settings of the result store, {@code cusinart.results} in {@code reference.conf}. Immutable.
 *
 * @param maxMemoryBytes memory for all results; 0 for a share of the heap
 */
public record ResultSettings(Duration timeToLive, long maxResultBytes, long maxMemoryBytes) {

  static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(365);
  private static final long MAX_RESULT_BYTES = 7L << 20;
  private static final long MAX_MEMORY_BYTES = 1L << 40;

  /** Checks all ranges. */
  public ResultSettings {
    if (!timeToLive.isPositive() || timeToLive.compareTo(MAX_TIME_TO_LIVE) > 0) {
      throw invalid("time-to-live", "above zero and at most 365 d", timeToLive);
    }
    if (maxResultBytes < 1 || maxResultBytes > MAX_RESULT_BYTES) {
      throw invalid("max-result", "1 B to 7 MiB", maxResultBytes);
    }
    if (maxMemoryBytes < 0 || maxMemoryBytes > MAX_MEMORY_BYTES) {
      throw invalid("max-memory", "0 to 1 TiB", maxMemoryBytes);
    }
  }

  private static IllegalArgumentException invalid(String key, String allowed, Object value) {
    return new IllegalArgumentException(
        "cusinart.results.%s must be %s but is %s".formatted(key, allowed, value));
  }

  /** Reads the settings from a configuration. */
  public static ResultSettings from(Config config) {
    Config results = config.getConfig("cusinart.results");
    return new ResultSettings(
        results.getDuration("time-to-live"),
        results.getBytes("max-result"),
        results.getBytes("max-memory"));
  }

  static LiveSetting<ResultSettings> maxMemory() {
    return LiveSetting.<ResultSettings>bytes(
            "MaxMemory", "memory for all results, to be set on all nodes", 0, MAX_MEMORY_BYTES)
        .in(
            ResultSettings::maxMemoryBytes,
            (old, bytes) -> new ResultSettings(old.timeToLive(), old.maxResultBytes(), bytes));
  }
}
