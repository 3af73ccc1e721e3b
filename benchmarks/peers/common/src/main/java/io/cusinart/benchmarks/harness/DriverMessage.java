package io.cusinart.benchmarks.harness;

import java.util.Optional;

/** A message of the measuring process to the one that started it, printed as a line. Immutable. */
public sealed interface DriverMessage {

  /** A measured figure. */
  record Figure(Metric metric, double value) implements DriverMessage {}

  /** A missing figure: one word for the table, and a line with the reason. */
  record Missing(Metric metric, String kind, String reason) implements DriverMessage {}

  /** The current step. */
  record Step(String what) implements DriverMessage {}

  /** The measurements behind a figure, for the report. */
  record Note(String text) implements DriverMessage {}

  /** A setting of the system, for the report. */
  record Setting(String text) implements DriverMessage {}

  /** The version of the system. */
  record Version(String text) implements DriverMessage {}

  /** The last message. */
  record Over() implements DriverMessage {}

  /** Prefix of each message, because the systems print lines of their own. */
  String MARK = "%PEER%";

  /** Kind of a missing figure if the system has no such feature. */
  String NONE = "none";

  /** Returns the message as a line. */
  default String line() {
    String text =
        switch (this) {
          case Figure(Metric metric, double value) -> "figure " + metric + " " + value;
          case Missing(Metric metric, String kind, String reason) ->
              "missing %s %s %s".formatted(metric, kind, oneLine(reason));
          case Step(String what) -> "step " + oneLine(what);
          case Note(String what) -> "note " + oneLine(what);
          case Setting(String what) -> "setting " + oneLine(what);
          case Version(String what) -> "version " + oneLine(what);
          case Over() -> "over ";
        };
    return MARK + " " + text;
  }

  private static String oneLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  /** Parses a line; returns empty if it is no message. */
  static Optional<DriverMessage> parse(String line) {
    if (!line.startsWith(MARK + " ")) {
      return Optional.empty();
    }
    String[] words = line.substring(MARK.length() + 1).split(" ", 2);
    return Optional.of(
        switch (words[0]) {
          case "figure" -> figure(words[1].split(" ", 2));
          case "missing" -> missing(words[1].split(" ", 3));
          case "step" -> new Step(words[1]);
          case "note" -> new Note(words[1]);
          case "setting" -> new Setting(words[1]);
          case "version" -> new Version(words[1]);
          case "over" -> new Over();
          default -> throw new MeasurementFailure("unknown message of a driver: " + line);
        });
  }

  private static DriverMessage figure(String[] words) {
    return new Figure(Metric.valueOf(words[0]), Double.parseDouble(words[1]));
  }

  private static DriverMessage missing(String[] words) {
    return new Missing(Metric.valueOf(words[0]), words[1], words[2]);
  }
}
