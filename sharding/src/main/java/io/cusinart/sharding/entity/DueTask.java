package io.cusinart.sharding.entity;

/** The work that {@link EntityType#runWhenDue(DueTask)} does for an entity. Must be thread-safe. */
@FunctionalInterface
public interface DueTask {

  /**
   * Does the work, and then waits for a command that moves or clears the entity's due time. May
   * block, do I/O and call other entities. It runs at least once, so its effects must be
   * idempotent.
   */
  void run(DueEntity entity) throws Exception;
}
