package io.cusinart.sharding.replication;

import io.cusinart.sharding.internal.protocol.FileCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides if a shard can do without the files of a voter. A voter that has all entries may still
 * have a damaged file, so those that stay first check theirs, and repair them from the others.
 * Immutable.
 */
sealed interface RemovalCheck {

  /** The voter has no file that the others need. */
  record Passed() implements RemovalCheck {}

  /**
   * The checks have not ended.
   *
   * @param unchecked the number of files that remain, as far as it is known
   */
  record Running(long unchecked) implements RemovalCheck {}

  /** A member that stays could not repair a file of which the voter may have an intact copy. */
  record Failed(long member, String file) implements RemovalCheck {}

  /**
   * Decides from the latest answers of the voters that stay and serve; an answer is empty if the
   * member has given none. A file that is damaged on the leaving voter too still keeps that voter,
   * because its damage may be in other records.
   */
  static RemovalCheck of(Map<Long, Optional<FileCheck>> staying) {
    long unchecked =
        staying.values().stream().flatMap(Optional::stream).mapToLong(FileCheck::unchecked).sum();
    if (unchecked > 0 || staying.containsValue(Optional.<FileCheck>empty())) {
      return new Running(unchecked);
    }
    for (Map.Entry<Long, Optional<FileCheck>> each : staying.entrySet()) {
      List<String> damaged = each.getValue().orElseThrow().damaged();
      if (!damaged.isEmpty()) {
        return new Failed(each.getKey(), damaged.getFirst());
      }
    }
    return new Passed();
  }
}
