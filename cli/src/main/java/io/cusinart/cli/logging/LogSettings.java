package io.cusinart.cli.logging;

import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings {@code cusinart.log} of the command. Immutable.
 *
 * @param json whether each line is a JSON object
 * @param level the level of the root logger
 */
public record LogSettings(boolean json, Level level) {

  static final String FORMAT = "cusinart.log.format";
  static final String LEVEL = "cusinart.log.level";

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static LogSettings from(Config config) {
    String format = config.getString(FORMAT).toLowerCase(Locale.ROOT);
    if (!format.equals("text") && !format.equals("json")) {
      throw new IllegalArgumentException(
          "%s must be text or json but is [%s]".formatted(FORMAT, format));
    }
    String name = config.getString(LEVEL);
    Level level = findLevel(name).orElse(null);
    if (level == null) {
      throw new IllegalArgumentException(
          "%s must be OFF, ERROR, WARN, INFO, DEBUG or TRACE but is [%s]".formatted(LEVEL, name));
    }
    return new LogSettings(format.equals("json"), level);
  }

  /** Returns the level that has this name, in any case. */
  static Optional<Level> findLevel(String name) {
    return Optional.ofNullable(
        name.equalsIgnoreCase("WARNING") ? Level.WARN : Level.toLevel(name, null));
  }
}
