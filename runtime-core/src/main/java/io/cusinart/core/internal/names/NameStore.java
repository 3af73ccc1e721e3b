package io.cusinart.core.internal.names;

import io.cusinart.core.services.PeerId;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The linearizable record of which object has each name. Thread-safe; all methods block, and fail
 * as the commands of entities do.
 */
public interface NameStore {

  /** An object, and the worker that knows whether it lives. */
  record Owner(UUID id, PeerId worker) {}

  /** Returns the owner of a name. */
  Optional<Owner> find(String name);

  /** Replaces the owner if it is the expected one, and returns whether it was. Null means none. */
  boolean replace(String name, @Nullable Owner expected, @Nullable Owner next);
}
