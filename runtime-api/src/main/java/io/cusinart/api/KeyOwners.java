package io.cusinart.api;

import java.util.Optional;

/**
 * A lookup of the nodes that own the keys of a sharded structure, for {@link
 * Target#ownerOf(String)}. A node that has opened shards has one built in, which one passed to the
 * node at its start overrides. A node without any rejects such targets on submission.
 *
 * <p>The runtime asks once per attempt, on the submitting thread or one of its own, while it holds
 * a lock on the task. Implementations must therefore be thread-safe, must not block, and should
 * answer from local knowledge. An outdated answer is harmless: the node that no longer owns the key
 * rejects the attempt, and the next attempt asks again.
 *
 * <p>If the method throws an exception, the key counts as having no owner for that attempt.
 */
@FunctionalInterface
public interface KeyOwners {

  /**
   * Returns the node that currently owns {@code key}; empty if none is known.
   *
   * @param key as passed to {@link Target#ownerOf(String)}
   */
  Optional<NodeId> ownerOf(String key);
}
