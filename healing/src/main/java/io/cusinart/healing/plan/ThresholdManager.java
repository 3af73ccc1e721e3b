package io.cusinart.healing.plan;

import java.time.Duration;

/**
 * The thresholds of scaling, as shares of busy processors. The gap between them is the hysteresis.
 * Immutable.
 *
 * @param down share that the remaining nodes must stay below for one to be removed
 * @param target share for which the cluster is sized
 * @param up share above which the cluster may grow
 * @param upBacklog waiting work for each processor above which the cluster may grow
 */
public record ThresholdManager(double down, double target, double up, Duration upBacklog) {

  /** Validates the ranges and the order. */
  public ThresholdManager {
    checkShare("down", down);
    checkShare("target", target);
    checkShare("up", up);
    if (target < down || target > up) {
      throw new IllegalArgumentException(
          "cusinart.scaling.target-utilization must be from down-utilization (%s) to up-utilization (%s) but is %s"
              .formatted(down, up, target));
    }
    HealingSettings.checkTime("scaling.up-backlog", upBacklog);
  }

  private static void checkShare(String key, double share) {
    if (!(share > 0 && share <= 1)) {
      throw new IllegalArgumentException(
          "cusinart.scaling.%s-utilization must be above 0 and at most 1 but is %s"
              .formatted(key, share));
    }
  }

  boolean isOverloaded(ClusterLoad load) {
    return load.busy() > up * load.processors()
        || load.backlog() > upBacklog.toMillis() / 1e3 * load.processors();
  }

  boolean fitsWithoutOneNode(ClusterLoad load) {
    return load.busy() < down * (load.processors() - load.processorsPerNode());
  }
}
