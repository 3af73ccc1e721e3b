package io.cusinart.benchmarks.harness;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reports a result for each metric of a suite, or the reason why there is none. The measured
 * systems may throw anything, which then becomes the reason. Not thread-safe.
 */
final class ResultLog {

  private final Consumer<DriverMessage> listener;
  private final Set<Metric> missingMetrics;

  ResultLog(BenchmarkSuite suite, Consumer<DriverMessage> listener) {
    this.listener = listener;
    this.missingMetrics = EnumSet.copyOf(suite.metrics());
  }

  /** A measurement. Others continue if it fails. */
  @FunctionalInterface
  interface Measurement {
    void run() throws Exception;
  }

  /**
   * Runs all measurements. If they end with an exception, it becomes the reason for all missing
   * metrics.
   */
  void runAll(Measurement measurements) throws Exception {
    try {
      measurements.run();
    } catch (Exception failed) {
      String reason = "the driver: " + failed;
      List.copyOf(missingMetrics).forEach(metric -> missing(metric, "failed", reason));
      throw failed;
    }
  }

  /** Runs one measurement, which reports these metrics. */
  void runStep(String what, Measurement measurement, Metric... metrics) {
    announceStep(what);
    try {
      measurement.run();
    } catch (Exception failed) {
      String kind = failed instanceof StalledFailure ? "stalled" : "failed";
      String reason =
          what + ": " + (failed instanceof MeasurementFailure ? failed.getMessage() : failed);
      Arrays.stream(metrics)
          .filter(missingMetrics::contains)
          .forEach(metric -> missing(metric, kind, reason));
      if (metrics.length == 0) {
        listener.accept(new DriverMessage.Step("failed: " + reason));
      }
    }
  }

  void announceStep(String what) {
    listener.accept(new DriverMessage.Step(what));
  }

  void put(Metric metric, double value) {
    missingMetrics.remove(metric);
    listener.accept(new DriverMessage.Figure(metric, value));
  }

  void missing(Metric metric, String kind, String reason) {
    missingMetrics.remove(metric);
    listener.accept(new DriverMessage.Missing(metric, kind, reason));
  }

  /** Reports the version and the settings of the system. */
  void describeSystem(String version, List<String> settings) {
    listener.accept(new DriverMessage.Version(version));
    settings.forEach(text -> listener.accept(new DriverMessage.Setting(text)));
  }
}
