package io.cusinart.http.internal;

import io.cusinart.core.node.restarts.RestartGuard;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Reports the connections of a service that a restart of its node would close. Thread-safe. */
record ClientRestartGuard(String service, LongSupplier connections) implements RestartGuard {

  @Override
  public Optional<String> previewLoss() {
    return Optional.of("clients of %s would be disconnected".formatted(service))
        .filter(_ -> connections.getAsLong() > 0);
  }

  @Override
  public boolean countsConnectionsOf(String published) {
    return published.equals(service) || published.equals(service + "-tls");
  }
}
