package io.cusinart.core.protocol.context;

import com.typesafe.config.Config;
import java.util.Map;
import java.util.Optional;

/**
 * The header of a program whose slowest inputs the workers keep. Its value identifies one run of
 * the program. Nested tasks inherit it, and propagators do not see it. Stateless.
 */
public final class TimedRun {
  /** The system property by which {@code cusinart submit} gives a program the id of its run. */
  public static final String PROPERTY = "cusinart-command.timed-run";

  private static final String NAME = "cusinart.timed-run";

  private TimedRun() {}

  /** Returns the headers of a program with this configuration; none unless it is timed. */
  public static Map<String, String> headersOf(Config config) {
    return config.hasPath(PROPERTY) ? Map.of(NAME, config.getString(PROPERTY)) : Map.of();
  }

  /** Returns the id of the run that a task with these headers belongs to, if it is timed. */
  public static Optional<String> in(Map<String, String> headers) {
    return Optional.ofNullable(headers.get(NAME));
  }

  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
