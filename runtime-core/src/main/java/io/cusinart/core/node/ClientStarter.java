package io.cusinart.core.node;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.client.ClientSettings;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts the incarnations of a client of {@code Cusinart.connect}, which learns the cluster's name
 * from a seed.
 */
final class ClientStarter implements IncarnationStarter {

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final RejoinState state;
  private final ClientSettings client;
  private boolean named;

  ClientStarter(RejoinState state, ClientSettings client) {
    this.state = state;
    this.client = client;
  }

  @Override
  public Incarnation startFirst(Incarnation.StartTimeouts timeouts) {
    adoptNames();
    return state.member().startFirst(timeouts);
  }

  @Override
  public Incarnation startNext(Incarnation.StartTimeouts timeouts) {
    while (!named) {
      try {
        adoptNames();
      } catch (RuntimeFailure silent) {
        pauseAfter(silent);
      }
    }
    return state.member().startNext(timeouts);
  }

  private void adoptNames() {
    NodeSettings completed = client.contact();
    state.adoptNames(completed.cluster(), completed.name());
    named = true;
  }

  private void pauseAfter(RuntimeFailure silent) {
    state.setOutsideReason(String.valueOf(silent.getMessage()));
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
    if (Thread.currentThread().isInterrupted()) {
      throw silent;
    }
  }
}
