package io.cusinart.core.node;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies changed settings to the transport of a running node. Thread-safe. */
final class LiveTransport {

  private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);

  /** The reply to the request for a restart may still be in transit on one of the connections. */
  private static final Duration RESTART_DELAY = Duration.ofMillis(200);

  private final StreamManager streams;

  LiveTransport(StreamManager streams) {
    this.streams = streams;
  }

  /**
   * Applies the settings to new connections. An open connection keeps its times, so the streams
   * restart if those have changed.
   */
  synchronized void apply(TransportSettings next) {
    boolean timesChanged = !next.pool().equals(streams.settings().pool());
    streams.setSettings(next);
    if (timesChanged) {
      CompletableFuture.delayedExecutor(RESTART_DELAY.toMillis(), TimeUnit.MILLISECONDS)
          .execute(this::restart);
    }
  }

  /** Restarts with the current settings, which may have changed again during the delay. */
  private synchronized void restart() {
    var _ =
        streams
            .restart(streams.settings())
            .exceptionally(failed -> {
              // Any other failure means that the node was closed in the meantime.
              if (NegotiationFailure.causeOf(failed) instanceof RuntimeFailure.Invalid) {
                LOG.error("The streams could not be restarted; change the setting again", failed);
              }
              return null;
            });
  }
}
