package io.cusinart.core.internal.spawned;

import io.cusinart.core.protocol.context.Keeper;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The program and the keepers for which an actor lives. It begins with the keeper that has spawned
 * it, or else with its program. Thread-safe.
 */
final class ActorHolders {
  private final Set<Keeper> keepers = new HashSet<>();
  private boolean program;

  ActorHolders(Optional<Keeper> spawner) {
    spawner.ifPresent(keepers::add);
    program = spawner.isEmpty();
  }

  synchronized void add(Keeper keeper) {
    keepers.add(keeper);
  }

  synchronized Set<Keeper> keepers() {
    return Set.copyOf(keepers);
  }

  /** Removes the program. Returns true if no holder is left. */
  synchronized boolean removeProgram() {
    program = false;
    return keepers.isEmpty();
  }

  /** Removes keepers. Returns true if no holder is left. */
  synchronized boolean remove(Set<Keeper> ended) {
    keepers.removeIf(ended::contains);
    return !program && keepers.isEmpty();
  }
}
