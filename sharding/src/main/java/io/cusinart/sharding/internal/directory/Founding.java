package io.cusinart.sharding.internal.directory;

import java.time.Duration;

/**
 * The circumstances in which a store was created. Its nodes pass them on, so they outlast the first
 * members. Immutable.
 *
 * @param epochSecond the time of the creation
 * @param incomplete whether a founder knew of a replica that had not joined
 */
public record Founding(long epochSecond, boolean incomplete) {

  /** The founding of a store that an earlier release has created, which counts as old. */
  static final Founding UNKNOWN = new Founding(0, false);

  /** Founders wait this long for a silent replica, so two groups may wait for each other. */
  private static final Duration CONCURRENT = Duration.ofMinutes(1);

  /** Combines what two nodes know about one store. */
  Founding merge(Founding other) {
    return new Founding(Math.max(epochSecond, other.epochSecond), incomplete || other.incomplete);
  }

  /**
   * Tests if this store was knowingly created without a replica, when the other one already
   * existed. The order of the times rules out cycles, even if the clocks differ.
   */
  boolean yieldsTo(Founding other) {
    long margin = other.incomplete ? CONCURRENT.toSeconds() : 0;
    return incomplete && other.epochSecond + margin < epochSecond;
  }
}
