package io.cusinart.core.serialization.schemas;

import java.util.List;
import java.util.Optional;

/**
 * The schemas of the classes of stored values, by the fingerprints that the values contain. A
 * schema has the names and types of the components of one version of a class. Thread-safe.
 */
public interface SchemaRegistry {

  /** Stores a schema unless it is known. Called for each class of each value. */
  void register(long fingerprint, String schema);

  /**
   * Returns a stored schema. May block.
   *
   * @throws io.cusinart.api.RuntimeFailure.Unavailable if the schemas cannot be read now
   */
  Optional<String> find(long fingerprint);

  /**
   * Tests if the reader's version of the record was first stored after the version with this
   * component. Returns false if the order is unknown. May block.
   *
   * @throws io.cusinart.api.RuntimeFailure.Unavailable if the schemas cannot be read now
   */
  default boolean wasRemoved(UnknownComponent component) {
    return false;
  }

  /** Reports that a record with unknown components was read. Called for each such record. */
  default void reportUnknown(Class<?> type, List<UnknownComponent> components) {}
}
