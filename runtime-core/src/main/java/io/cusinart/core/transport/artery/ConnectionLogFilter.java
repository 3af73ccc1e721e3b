package io.cusinart.core.transport.artery;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLoggingFilter;
import org.apache.pekko.stream.Materializer;

/**
 * Hides the warning that Artery logs for each connection that ends, which also happens whenever a
 * node leaves normally. Nodes that are unreachable are still reported by the cluster. The warning
 * is shown if {@code pekko.loglevel} is INFO or DEBUG.
 */
public final class ConnectionLogFilter extends Slf4jLoggingFilter {
  private final EventStream events;

  /** Creates the filter. Called by Pekko. */
  public ConnectionLogFilter(ActorSystem.Settings settings, EventStream events) {
    super(settings, events);
    this.events = events;
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return (logClass != Materializer.class || events.logLevel() >= Logging.InfoLevel())
        && super.isWarningEnabled(logClass, logSource);
  }
}
