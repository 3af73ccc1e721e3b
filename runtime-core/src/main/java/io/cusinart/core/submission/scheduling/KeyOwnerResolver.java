package io.cusinart.core.submission.scheduling;

import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Looks up key owners in the user's {@link KeyOwners}, once per attempt. Immutable and thread-safe.
 *
 * @param known the user's key owners, if any
 * @param warnings receives a message when the user's code throws, on the calling thread
 */
record KeyOwnerResolver(Optional<KeyOwners> known, Consumer<String> warnings) {

  /** A resolver that knows no owners. */
  static final KeyOwnerResolver NONE = new KeyOwnerResolver(Optional.empty(), _ -> {});

  /** Adds the owner of the key to a request whose target names a key. */
  TaskRequest resolve(TaskRequest request) {
    return request.target() instanceof Target.OwnerOf
        ? request.ownedBy(ownerOf(request.target()))
        : request;
  }

  /** Returns the owner of the key that the target names, if any. */
  Optional<NodeId> ownerOf(Target target) {
    if (!(target instanceof Target.OwnerOf(String key)) || known.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Objects.requireNonNull(known.get().ownerOf(key), "ownerOf returned null");
    } catch (RuntimeException | LinkageError | AssertionError thrown) {
      // An exception of user code must not end the calling actor or the task.
      warnings.accept("the KeyOwners threw " + thrown + "; the key has no owner for now");
      return Optional.empty();
    }
  }
}
