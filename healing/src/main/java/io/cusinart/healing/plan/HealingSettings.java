package io.cusinart.healing.plan;

import com.typesafe.config.Config;
import io.cusinart.core.settings.ReferenceConf;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The settings under {@code cusinart.healing} and {@code cusinart.scaling}. Immutable.
 *
 * @param interval time between two observations of the cluster
 * @param silence time for which a node may leave requests unanswered
 */
public record HealingSettings(
    Mode mode, Duration interval, Duration silence, ScalingPolicy scaling) {

  private static final Duration MIN_TIME = Duration.ofMillis(100);
  private static final Duration MAX_TIME = Duration.ofDays(1);

  /** The extent to which the reconciler acts by itself. */
  public enum Mode {
    /** No recovery or scaling is planned. */
    OFF,
    /** The next step is named, but not carried out. */
    ADVISE,
    /** Steps are carried out. */
    ACT;

    /** Returns the mode of this name, in any letter case. */
    public static Mode of(String word) {
      return Stream.of(values())
          .filter(each -> each.name().equalsIgnoreCase(word))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "cusinart.healing.mode must be off, advise or act but is [%s]".formatted(word)));
    }

    /** Returns the name as written in settings. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Validates the ranges. */
  public HealingSettings {
    checkTime("healing.interval", interval);
    checkTime("healing.silence", silence);
    if (silence.compareTo(interval.multipliedBy(2)) < 0) {
      throw new IllegalArgumentException(
          "cusinart.healing.silence must be at least twice healing.interval (%d ms) but is %d ms"
              .formatted(interval.toMillis(), silence.toMillis()));
    }
  }

  static void checkTime(String key, Duration value) {
    if (value.compareTo(MIN_TIME) < 0 || value.compareTo(MAX_TIME) > 0) {
      throw new IllegalArgumentException(
          "cusinart.%s must be 100 ms to a day but is %d ms".formatted(key, value.toMillis()));
    }
  }

  /** Reads the settings from this JVM's configuration. */
  public static HealingSettings defaults() {
    return from(ReferenceConf.load("cusinart"));
  }

  /** Reads the settings from a configuration. */
  public static HealingSettings from(Config config) {
    Config healing = config.getConfig("cusinart.healing");
    return new HealingSettings(
        Mode.of(healing.getString("mode")),
        healing.getDuration("interval"),
        healing.getDuration("silence"),
        ScalingPolicy.from(config.getConfig("cusinart.scaling")));
  }

  /** Returns these settings with another mode. */
  public HealingSettings withMode(Mode newMode) {
    return new HealingSettings(newMode, interval, silence, scaling);
  }

  /**
   * Returns the time after which the reconciler restarts a silent node: later than a supervisor
   * would, so that the two do not compete.
   */
  Duration restartAfter() {
    return silence.plus(interval.multipliedBy(2));
  }
}
