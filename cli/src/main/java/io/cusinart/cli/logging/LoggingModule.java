package io.cusinart.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.cusinart.core.console.Change;
import io.cusinart.core.console.DynamicConfigurator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The live settings for the log levels of this process: {@code Logging::root}, and {@code
 * Logging::NAME} for any package or class. Thread-safe.
 */
public final class LoggingModule implements DynamicConfigurator {

  private static final String ROOT = "root";
  private static final List<String> LEVELS =
      List.of("OFF", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

  /** Levels at which a node logs every message. */
  private static final List<String> VERBOSE = List.of("DEBUG", "TRACE");

  private final LoggerContext context;

  /** The loggers that had their own level before any change, by key. */
  private final Map<String, Level> configured;

  public LoggingModule(LoggerContext context) {
    this.context = context;
    this.configured =
        context.getLoggerList().stream()
            .filter(each -> each.getLevel() != null)
            .collect(Collectors.toUnmodifiableMap(LoggingModule::keyOf, Logger::getLevel));
  }

  @Override
  public String name() {
    return "Logging";
  }

  /** Returns the loggers that have their own level. Any other logger can be given one. */
  @Override
  public SortedMap<String, String> keys() {
    var keys = new TreeMap<String, String>();
    for (Logger each : context.getLoggerList()) {
      if (each.getLevel() != null) {
        keys.put(keyOf(each), "log level; one of " + String.join(", ", LEVELS));
      }
    }
    return keys;
  }

  private static String keyOf(Logger logger) {
    return logger.getName().equals(org.slf4j.Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
  }

  @Override
  public String get(String key) {
    return logger(key).getEffectiveLevel().levelStr;
  }

  @Override
  public Change change(String key, List<String> arguments) {
    Logger logger = logger(key);
    String typed = String.join(" ", arguments);
    String level = LogSettings.findLevel(typed).map(each -> each.levelStr).orElse(typed);
    if (!LEVELS.contains(level)) {
      throw new IllegalArgumentException(
          "Logging::%s must be one of %s but is [%s]"
              .formatted(key, String.join(", ", LEVELS), typed));
    }
    Change change = Change.of(level, () -> logger.setLevel(Level.valueOf(level)));
    return key.equals(ROOT) && VERBOSE.contains(level)
        ? change.asking(level + " for the root logger logs every message. Continue?")
        : change;
  }

  /** Lets a package that had no level of its own inherit one again. */
  @Override
  public Change reset(String key, String before) {
    Logger logger = logger(key);
    Level own = configured.get(key);
    Level level =
        own != null
            ? own
            : context.getLogger(key.replaceFirst("[.$]\\w+$", "")).getEffectiveLevel();
    return Change.of(level.levelStr, () -> logger.setLevel(own));
  }

  private Logger logger(String key) {
    if (key.equals(ROOT)) {
      return context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }
    // A package that has not logged anything yet is valid. Other strings are rejected, since
    // setting a level for them would have no effect.
    if (!key.matches("[a-z]\\w*([.$]\\w+)+")) {
      throw new IllegalArgumentException(
          "Logging has no [%s]; it has %s and every package or class, such as io.cusinart.core.node"
              .formatted(key, ROOT));
    }
    return context.getLogger(key);
  }
}
