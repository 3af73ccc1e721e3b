package io.cusinart.core.internal.code;

import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.spi.MDCAdapter;

/**
 * A Logback context of one build, which receives the calls that would reconfigure or stop the
 * node's. Spring Boot makes such calls whenever it starts or ends an application. The build's
 * loggers from {@link LoggerFactory} still write to the node's log. Logback is called by
 * reflection, because a node may have another provider. Thread-safe.
 */
final class BuildLogging implements AutoCloseable {
  private static final String CONTEXT = "ch.qos.logback.classic.LoggerContext";

  private @Nullable ILoggerFactory context;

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

  /** Stops the appenders and threads of the context. Runs code of the build. */
  @Override
  public synchronized void close() throws ReflectiveOperationException {
    if (context != null) {
      context.getClass().getMethod("stop").invoke(context);
    }
  }
}
