package io.cusinart.core.submission.scheduling;

import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The key owners that the services of a node have added. A key that names its service is looked up
 * there. Any other key is looked up in the first of these that exists: the program's own key
 * owners, those that were added last without a name, and the entities. Thread-safe.
 */
public final class KeyOwnerRegistry implements KeyOwners {

  private static final String DEFAULT_SERVICE = "entities";

  private final Optional<KeyOwners> ofProgram;
  private final Deque<KeyOwners> added = new ConcurrentLinkedDeque<>();
  private final Map<String, KeyOwners> byService = new ConcurrentHashMap<>();

  /** Creates a registry with the key owners that the node was started with, if any. */
  public KeyOwnerRegistry(Optional<KeyOwners> ofProgram) {
    this.ofProgram = ofProgram;
  }

  /** Adds key owners and returns the action that removes them. */
  public Runnable add(KeyOwners owners) {
    added.addLast(owners);
    return () -> added.removeLastOccurrence(owners);
  }

  /** Sets the key owners of a service and returns the action that removes them. */
  public Runnable add(String service, KeyOwners owners) {
    byService.put(service, owners);
    return () -> byService.remove(service, owners);
  }

  /** Returns the key owners that answer for a target. */
  Optional<KeyOwners> find(Target.OwnerOf target) {
    return target.service().isPresent()
        ? Optional.ofNullable(byService.get(target.service().get()))
        : ofProgram
            .or(() -> Optional.ofNullable(added.peekLast()))
            .or(() -> Optional.ofNullable(byService.get(DEFAULT_SERVICE)));
  }

  /** Returns true unless the program's own key owners answer for a target. */
  boolean isOfService(Target.OwnerOf target) {
    return ofProgram.isEmpty() || target.service().isPresent();
  }

  @Override
  public Optional<NodeId> ownerOf(String key) {
    var target = new Target.OwnerOf(key);
    Optional<KeyOwners> owners = find(target);
    return owners.isEmpty() ? Optional.empty() : owners.get().ownerOf(target.keyInService());
  }
}
