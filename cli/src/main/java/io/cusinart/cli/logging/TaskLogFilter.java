package io.cusinart.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.cusinart.core.operator.debug.TaskStreams;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Enables the level INFO for the loggers of an application while they are called by a task whose
 * program prints its output. The default level, WARN, is meant for the node itself.
 */
final class TaskLogFilter extends TurboFilter {
  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] parameters,
      @Nullable Throwable thrown) {
    boolean enabled =
        Level.INFO.equals(level)
            && TaskStreams.isForwarded()
            && logger.getEffectiveLevel().equals(Level.WARN)
            && !logger.getName().startsWith("io.cusinart.");
    return enabled ? FilterReply.ACCEPT : FilterReply.NEUTRAL;
  }
}
