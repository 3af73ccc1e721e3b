package io.cusinart.core.code;

import static io.cusinart.core.code.LoggerSettings.NONE;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/**
 * The settings that builds have given to the loggers of a node's Logback context. Builds may share
 * a logger and end in any order; the level of the latest change counts. Thread-safe.
 */
final class LoggerOverrides {

  private final ILoggerFactory context;
  private final Map<String, SharedLogger> loggers = new HashMap<>();

  private static final class SharedLogger {
    private final Map<BuildLogging, LoggerSettings> ofBuilds = new LinkedHashMap<>();
    private LoggerSettings ofNode = NONE;
    private LoggerSettings applied = NONE;

    void replace(Logger logger, BuildLogging build, LoggerSettings settings) {
      if (settings.equals(ofBuilds.getOrDefault(build, NONE))) {
        return;
      }
      ofBuilds.remove(build);
      if (!settings.equals(NONE)) {
        ofBuilds.put(build, settings);
      }
      // An operator may have changed the logger since the last call.
      ofNode = ofNode.withChanges(applied, LoggerSettings.of(logger));
      applied = ofNode;
      for (LoggerSettings each : ofBuilds.values()) {
        applied = applied.withChanges(NONE, each);
      }
      applied.applyTo(logger);
    }
  }

  private LoggerOverrides(ILoggerFactory context) {
    this.context = context;
  }

  /** Returns the overrides of a context. It stores them, because all nodes of a JVM share it. */
  static synchronized LoggerOverrides of(ILoggerFactory context) {
    String key = LoggerOverrides.class.getName();
    if (LoggerSettings.call(context, "getObject", key) instanceof LoggerOverrides known) {
      return known;
    }
    var created = new LoggerOverrides(context);
    LoggerSettings.call(context, "putObject", key, created);
    return created;
  }

  /** Replaces all settings of a build by these, which are given by the names of their loggers. */
  synchronized void replace(BuildLogging build, Map<String, LoggerSettings> settings) {
    settings.keySet().forEach(name -> loggers.computeIfAbsent(name, _ -> new SharedLogger()));
    loggers.forEach((name, shared) ->
        shared.replace(context.getLogger(name), build, settings.getOrDefault(name, NONE)));
    loggers.values().removeIf(shared -> shared.ofBuilds.isEmpty());
  }
}
