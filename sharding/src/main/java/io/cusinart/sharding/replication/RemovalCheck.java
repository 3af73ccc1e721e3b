package io.cusinart.sharding.replication;

import io.cusinart.sharding.internal.protocol.FileCheck;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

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
   * Decides from the latest answers, which are empty for a member that has given none.
   *
   * @param staying the answers of the voters that stay and serve
   * @param leaving the answer of the voter to remove, which is needed only if others have damage
   */
  static RemovalCheck of(
      Map<Long, Optional<FileCheck>> staying, Supplier<Optional<FileCheck>> leaving) {
    long unchecked =
        staying.values().stream().flatMap(Optional::stream).mapToLong(FileCheck::unchecked).sum();
    if (unchecked > 0 || staying.containsValue(Optional.<FileCheck>empty())) {
      return new Running(unchecked);
    }
    if (staying.values().stream().allMatch(each -> each.orElseThrow().damaged().isEmpty())) {
      return new Passed();
    }
    Optional<FileCheck> own = leaving.get();
    return own.isEmpty() || own.get().unchecked() > 0
        ? new Running(own.map(FileCheck::unchecked).orElse(0))
        : compareDamage(staying, own.get());
  }

  /** A file that is damaged on the leaving voter too is no reason to keep that voter. */
  private static RemovalCheck compareDamage(
      Map<Long, Optional<FileCheck>> staying, FileCheck leaving) {
    for (Map.Entry<Long, Optional<FileCheck>> each : staying.entrySet()) {
      FileCheck check = each.getValue().orElseThrow();
      for (String file : check.damaged()) {
        if (check.damaged().size() == FileCheck.MAX_DAMAGED || !leaving.damaged().contains(file)) {
          return new Failed(each.getKey(), file);
        }
      }
    }
    return new Passed();
  }
}
