package io.cusinart.core.settings;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * Limits of a node's worker pools. Immutable.
 *
 * @param backlogBound the total predicted run time of the tasks that may wait in a pool, per thread
 * @param stuckAfter how long a task may continue after it was interrupted, before the pool replaces
 *     its thread
 * @param maxStuck the number of such tasks beyond which the pool rejects new ones; the default of
 *     16 rises with the size of the pool and of a cancelled job
 * @param maxWaiting the number of tasks in each pool that may wait for tasks of their own
 */
public record LaneSettings(
    Duration backlogBound, Duration stuckAfter, int maxStuck, int maxWaiting) {

  private static final int DEFAULT_WAITING = 256;

  private static final Duration MAX_DURATION = Duration.ofDays(30);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public LaneSettings {
    SettingValidation.positiveUpTo("cusinart.execution.backlog-bound", backlogBound, MAX_DURATION);
    SettingValidation.positiveUpTo("cusinart.execution.stuck-after", stuckAfter, MAX_DURATION);
    SettingValidation.between("cusinart.execution.max-stuck", maxStuck, 1, 1_000);
    SettingValidation.between("cusinart.execution.max-waiting", maxWaiting, 8, 1_000_000);
  }

  /** Creates settings with which 256 tasks may wait for tasks of their own. */
  public LaneSettings(Duration backlogBound, Duration stuckAfter, int maxStuck) {
    this(backlogBound, stuckAfter, maxStuck, DEFAULT_WAITING);
  }

  static LaneSettings from(Config config) {
    return new LaneSettings(
        config.getDuration("backlog-bound"),
        config.getDuration("stuck-after"),
        config.getInt("max-stuck"),
        config.getInt("max-waiting"));
  }

  /** Returns a copy with this limit for the predicted run time of waiting tasks. */
  public LaneSettings withBacklogBound(Duration newBacklogBound) {
    return new LaneSettings(newBacklogBound, stuckAfter, maxStuck, maxWaiting);
  }

  /** Returns a copy with this time for tasks to stop after they were interrupted. */
  public LaneSettings withStuckAfter(Duration newStuckAfter) {
    return new LaneSettings(backlogBound, newStuckAfter, maxStuck, maxWaiting);
  }

  /**
   * Returns a copy in which this number of tasks may ignore their interruption before the pool
   * rejects new tasks.
   */
  public LaneSettings withMaxStuck(int newMaxStuck) {
    return new LaneSettings(backlogBound, stuckAfter, newMaxStuck, maxWaiting);
  }

  /** Returns a copy with this number of tasks that may wait for tasks of their own. */
  public LaneSettings withMaxWaiting(int newMaxWaiting) {
    return new LaneSettings(backlogBound, stuckAfter, maxStuck, newMaxWaiting);
  }
}
