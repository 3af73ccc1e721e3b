package io.cusinart.sharding.entity;

import java.io.Serializable;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adapts stored states to the current classes of an entity. It runs whenever a state is read, so it
 * must leave a current state unchanged. The result is stored with the entity's next save. A dataset
 * of the states sends it to the workers, like a computation.
 */
@FunctionalInterface
public interface Migration extends Serializable {

  /** The migration that changes nothing. */
  Migration NONE = _ -> {};

  /**
   * Modifies a stored state in place.
   *
   * @param state the components by name. A nested record is a mutable map, a collection a mutable
   *     list, an enum constant its name, and an integer the smallest of {@code Integer} and {@code
   *     Long} that holds it. The variant of a sealed type has its name under {@code "~type"}. A
   *     {@code Date} is a number of milliseconds, and an {@code Instant} or {@code Duration} a
   *     {@code BigDecimal} of seconds, or ISO 8601 text if it is negative. New values have these
   *     forms, or the type of their component.
   */
  void migrate(Map<String, @Nullable Object> state);

  /** Returns a migration that renames a top-level component. */
  static Migration rename(String oldName, String newName) {
    return new Migrations.Rename(oldName, newName);
  }

  /** Returns a migration that runs this one and then another. */
  default Migration andThen(Migration next) {
    return new Migrations.Sequence(this, next);
  }
}
