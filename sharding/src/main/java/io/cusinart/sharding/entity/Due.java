package io.cusinart.sharding.entity;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a stored entity that has work to do at some time, such as a message to deliver or a
 * reservation that expires. The time is saved atomically with the state.
 *
 * @see EntityType#runWhenDue(DueTask)
 */
public interface Due {

  /**
   * Returns the time from which the entity is due; empty if it has nothing to do. Called whenever
   * this state is saved, and must depend only on the state. If it throws or returns null, the
   * command fails and nothing is saved.
   *
   * <p>If this method is added or edited, existing entities get their new times with their next
   * save. A version that does not implement this interface keeps the stored time, unless it saves a
   * state of another class.
   */
  Optional<Instant> dueAt();
}
