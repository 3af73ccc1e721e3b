package io.cusinart.core.joining;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.settings.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The addresses and names of a cluster's current and former workers. A stopped worker may return
 * with an empty disk at any time, so former workers are limited by number and not by age.
 * Thread-safe.
 */
final class KnownWorkers {

  static final int MAX_FORMER_WORKERS = 16;

  /** Ordered by the time at which a worker was last a member. */
  private final SequencedMap<HostPort, String> names = new LinkedHashMap<>();

  /** Records the current members. A worker's new address replaces its previous one. */
  synchronized void update(List<NodeInfo> members) {
    List<NodeInfo> workers = members.stream().filter(NodeInfo::worker).toList();
    workers.forEach(each -> names.values().removeIf(each.id().value()::equals));
    workers.forEach(each -> names.putLast(HostPort.of(each.address()), each.id().value()));
    while (names.size() > workers.size() + MAX_FORMER_WORKERS) {
      names.pollFirstEntry();
    }
  }

  synchronized List<HostPort> addresses() {
    return List.copyOf(names.keySet());
  }

  /** Returns whether the last worker at this address had this name. */
  synchronized boolean contains(HostPort address, String name) {
    return name.equals(names.get(address));
  }
}
