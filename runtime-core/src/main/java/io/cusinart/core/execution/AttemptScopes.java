package io.cusinart.core.execution;

import io.cusinart.core.services.Registration;
import java.util.HashMap;
import java.util.Map;

/** The views of {@link AttemptScoped} services that one attempt has opened. Thread-safe. */
final class AttemptScopes {

  /** Replaced on each change, since most attempts have none. */
  private volatile Map<AttemptScoped, Registration> opened = Map.of();

  /** Returns the attempt's view of a service, or the service itself if it has no views. */
  Object viewOf(Object service) {
    return service instanceof AttemptScoped scoped ? open(scoped) : service;
  }

  private synchronized Registration open(AttemptScoped service) {
    var all = new HashMap<>(opened);
    Registration view = all.computeIfAbsent(service, AttemptScoped::openScope);
    opened = all;
    return view;
  }

  void close() {
    if (!opened.isEmpty()) {
      opened.values().forEach(Registration::close);
    }
  }
}
