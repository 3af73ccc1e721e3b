package io.cusinart.core.settings;

import com.typesafe.config.Config;

/**
 * Limits for the unfinished tasks of an engine. Immutable.
 *
 * @param maxInFlight the number of tasks; each input of a map counts. 0 for the default, which
 *     starts at 12,000 and grows with the cluster
 * @param maxInFlightBytes the total encoded size of the tasks; 0 for a quarter of the maximum heap
 *     size, but at most 256 MiB
 * @param hedgeBudget the number of hedged attempts per submitted task, 0 to 1
 */
public record SubmissionSettings(int maxInFlight, long maxInFlightBytes, double hedgeBudget) {

  private static final int MIN_DEFAULT_TASKS = 12_000;
  private static final int MAX_TASKS = 10_000_000;
  private static final long MAX_DEFAULT_BYTES = 256L << 20;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public SubmissionSettings {
    SettingValidation.between("cusinart.execution.max-in-flight", maxInFlight, 0, MAX_TASKS);
    SettingValidation.between(
        "cusinart.execution.max-in-flight-bytes", maxInFlightBytes, 0, 1L << 40);
    if (!(hedgeBudget >= 0 && hedgeBudget <= 1)) {
      throw new IllegalArgumentException(
          "cusinart.execution.hedge-budget must be 0 to 1 but is " + hedgeBudget);
    }
  }

  static SubmissionSettings from(Config config) {
    int tasks = config.getInt("max-in-flight");
    SettingValidation.between("cusinart.execution.max-in-flight", tasks, 1, MAX_TASKS);
    boolean unset = tasks == MIN_DEFAULT_TASKS && ReferenceConf.isDefault(config, "max-in-flight");
    return new SubmissionSettings(
        unset ? 0 : tasks,
        config.getBytes("max-in-flight-bytes"),
        config.getDouble("hedge-budget"));
  }

  /** Returns the limit for unfinished tasks; if it follows the cluster, that of a small one. */
  @Override
  public int maxInFlight() {
    return followsCluster() ? MIN_DEFAULT_TASKS : maxInFlight;
  }

  /** Returns whether the limit for unfinished tasks grows with the cluster. */
  public boolean followsCluster() {
    return maxInFlight == 0;
  }

  /** Returns the actual limit for the total encoded size of unfinished tasks. */
  public long effectiveMaxInFlightBytes() {
    return maxInFlightBytes > 0
        ? maxInFlightBytes
        : Math.min(MAX_DEFAULT_BYTES, Runtime.getRuntime().maxMemory() / 4);
  }

  /** Returns a copy with this number of hedged attempts per submitted task. */
  public SubmissionSettings withHedgeBudget(double newHedgeBudget) {
    return new SubmissionSettings(maxInFlight, maxInFlightBytes, newHedgeBudget);
  }
}
