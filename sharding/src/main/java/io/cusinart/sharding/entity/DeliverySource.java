package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import java.util.Map;

/**
 * A sequence of numbered records that is delivered to entities. Each restore from a backup makes a
 * new copy of it, which gives the offsets after the backup's end to other records. Immutable.
 *
 * @param name identifies the sequence with all its copies, and its consumer
 * @param copy the number of this copy
 * @param ancestors for each copy from which this one descends, the end of their common records
 */
public record DeliverySource(String name, long copy, Map<Long, Long> ancestors) {

  /** Copies the map. */
  public DeliverySource {
    ancestors = Map.copyOf(ancestors);
  }

  /** Returns true if the record at an offset of some copy is the one that this copy has there. */
  public boolean shares(long otherCopy, long offset) {
    return otherCopy == copy || offset < ancestors.getOrDefault(otherCopy, 0L);
  }

  /**
   * Returns the offset up to which another copy has the same records.
   *
   * @throws RuntimeFailure.Invalid if that is unknown
   */
  long commonEnd(long otherCopy) {
    Long end = otherCopy == copy ? Long.valueOf(Long.MAX_VALUE) : ancestors.get(otherCopy);
    if (end == null) {
      throw new RuntimeFailure.Invalid(
          "the entities have records of [%s] from another restore of its log; restore both from one backup into an empty cluster, or deliver with a new group"
              .formatted(name));
    }
    return end;
  }
}
