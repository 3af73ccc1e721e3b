package io.cusinart.sharding.entity;

import java.util.function.Supplier;

/**
 * A record on its way to an entity.
 *
 * @param offset its position in its {@link DeliverySource}
 * @param command returns a new command for each execution, or throws to reject the record
 */
public record DeliveredRecord<C>(Kind kind, long offset, String id, Supplier<C> command) {

  /** The earlier history of a record. */
  public enum Kind {
    /** It comes in the order of its source, perhaps not for the first time. */
    IN_ORDER,
    /** This entity has rejected it. */
    REJECTED,
    /** It had no id when its turn came. */
    UNROUTED
  }

  /**
   * The reason why a record has had no effect.
   *
   * @param blocking true if the entity has not noted that, and has taken none of its later records
   */
  public record Rejection(long offset, String reason, boolean blocking) {}
}
