package io.cusinart.benchmarks.features;

import java.util.Optional;

/**
 * The shortest times of a feature and of its baseline, at one size. Immutable.
 *
 * @param feature the feature's name
 * @param size the number of items
 * @param millis the feature's time
 * @param baselineMillis the baseline's time
 */
record Timing(String feature, int size, double millis, double baselineMillis) {

  private static final String MARK = "timing;";

  double ratio() {
    return millis / baselineMillis;
  }

  /** Returns the line in which the driver reports it. */
  String line() {
    return MARK + feature + ";" + size + ";" + millis + ";" + baselineMillis;
  }

  /** Reads a {@link #line}, and ignores any other output of the driver. */
  static Optional<Timing> parse(String line) {
    if (!line.startsWith(MARK)) {
      return Optional.empty();
    }
    String[] fields = line.split(";", -1);
    return Optional.of(
        new Timing(
            fields[1],
            Integer.parseInt(fields[2]),
            Double.parseDouble(fields[3]),
            Double.parseDouble(fields[4])));
  }
}
