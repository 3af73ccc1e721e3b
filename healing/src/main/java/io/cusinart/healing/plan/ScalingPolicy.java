package io.cusinart.healing.plan;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The bounds and the pace of scaling. Immutable.
 *
 * @param min least number of nodes
 * @param max greatest number of nodes
 * @param interval time over which the load is measured
 * @param stabilization time for which the load must fit on fewer nodes before one is removed
 * @param catchUp time in which a backlog should be worked off
 */
public record ScalingPolicy(
    int min,
    int max,
    Duration interval,
    Duration stabilization,
    Duration catchUp,
    ThresholdManager thresholds) {

  /** The greatest number of nodes that any policy allows. */
  public static final int MAX_NODES = 100;

  /** Validates the ranges. */
  public ScalingPolicy {
    checkNodes("min", min);
    checkNodes("max", max);
    if (max < min) {
      throw new IllegalArgumentException(
          "cusinart.scaling.max must be at least scaling.min (%d) but is %d".formatted(min, max));
    }
    HealingSettings.checkTime("scaling.interval", interval);
    HealingSettings.checkTime("scaling.stabilization", stabilization);
    HealingSettings.checkTime("scaling.catch-up", catchUp);
  }

  private static void checkNodes(String key, int nodes) {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new IllegalArgumentException(
          "cusinart.scaling.%s must be 1 to %d but is %d".formatted(key, MAX_NODES, nodes));
    }
  }

  static ScalingPolicy from(Config scaling) {
    return new ScalingPolicy(
        scaling.getInt("min"),
        scaling.getInt("max"),
        scaling.getDuration("interval"),
        scaling.getDuration("stabilization"),
        scaling.getDuration("catch-up"),
        new ThresholdManager(
            scaling.getDouble("down-utilization"),
            scaling.getDouble("target-utilization"),
            scaling.getDouble("up-utilization"),
            scaling.getDuration("up-backlog")));
  }
}
