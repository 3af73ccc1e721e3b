package io.cusinart.core.code;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.transport.security.AuditLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.spi.MDCAdapter;

/**
 * A Logback context of one build, which receives the calls that would reconfigure or stop the
 * node's. Spring Boot makes such calls whenever it starts or ends an application. The build's
 * loggers from {@link LoggerFactory} still write to the node's log. Until the build is closed, they
 * also get the level, additivity and appenders of their counterparts, except for those that the
 * node logs through. Logback is called by reflection, because a node may have another provider.
 * Thread-safe.
 */
final class BuildLogging implements AutoCloseable {
  private static final String CONTEXT = "ch.qos.logback.classic.LoggerContext";

  /** The loggers of the node and of its libraries, each with a final dot. */
  private static final List<String> NODE_LOGGERS =
      List.of(
          "ROOT.",
          "io.cusinart.",
          AuditLog.LOGGER + ".",
          "io.micrometer.",
          "io.netty.",
          "io.vertx.",
          "org.apache.pekko.");

  private @Nullable ILoggerFactory context;
  private boolean closed;

  /** Returns the build's counterpart of the node's context or logger; any other object as it is. */
  Object substitute(Object target) {
    ILoggerFactory ofNode = LoggerFactory.getILoggerFactory();
    if (!ofNode.getClass().getName().equals(CONTEXT)) {
      return target;
    }
    if (target instanceof Logger logger && logger.equals(ofNode.getLogger(logger.getName()))) {
      return contextLike(ofNode).getLogger(logger.getName());
    }
    return ofNode.equals(target) ? contextLike(ofNode) : target;
  }

  private synchronized ILoggerFactory contextLike(ILoggerFactory ofNode) {
    if (context == null) {
      try {
        Class<? extends ILoggerFactory> type = ofNode.getClass();
        ILoggerFactory created = type.getConstructor().newInstance();
        type.getMethod("setName", String.class).invoke(created, "default");
        type.getMethod("setMDCAdapter", MDCAdapter.class).invoke(created, MDC.getMDCAdapter());
        context = created;
      } catch (ReflectiveOperationException failed) {
        throw new IllegalStateException(
            "a program that configures Logback needs Logback 1.5 on the worker", failed);
      }
    }
    return context;
  }

  /** Applies the present settings of the build's own loggers to those of the node's context. */
  synchronized void applyToNode() {
    if (context == null || closed) {
      return;
    }
    var settings = new HashMap<String, LoggerSettings>();
    for (Object each : (List<?>) requireNonNull(LoggerSettings.call(context, "getLoggerList"))) {
      if (each instanceof Logger logger && !affectsNode(logger.getName() + ".")) {
        settings.put(logger.getName(), LoggerSettings.of(logger));
      }
    }
    settings.values().removeIf(LoggerSettings.NONE::equals);
    LoggerOverrides.of(LoggerFactory.getILoggerFactory()).replace(this, settings);
  }

  private static boolean affectsNode(String prefix) {
    return NODE_LOGGERS.stream()
        .anyMatch(each -> each.startsWith(prefix) || prefix.startsWith(each));
  }

  /**
   * Restores the node's loggers, and stops the appenders and threads of the context. Runs code of
   * the build.
   */
  @Override
  public synchronized void close() throws ReflectiveOperationException {
    closed = true;
    if (context != null) {
      LoggerOverrides.of(LoggerFactory.getILoggerFactory()).replace(this, Map.of());
      context.getClass().getMethod("stop").invoke(context);
    }
  }
}
