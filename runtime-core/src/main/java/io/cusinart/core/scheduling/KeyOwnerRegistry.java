package io.cusinart.core.scheduling;

import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeId;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The key owners that the services of a node have added. The last one answers. Thread-safe. */
public final class KeyOwnerRegistry implements KeyOwners {

  private final Deque<KeyOwners> added = new ConcurrentLinkedDeque<>();

  /** Adds key owners and returns the action that removes them. */
  public Runnable add(KeyOwners owners) {
    added.addLast(owners);
    return () -> added.removeLastOccurrence(owners);
  }

  boolean isEmpty() {
    return added.isEmpty();
  }

  @Override
  public Optional<NodeId> ownerOf(String key) {
    return Optional.ofNullable(added.peekLast()).flatMap(last -> last.ownerOf(key));
  }
}
