package io.cusinart.core.internal.results;

import io.cusinart.core.execution.ReusedResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The calls to the result store around one run of a task with a key. Used by its thread. */
interface ResultCalls {

  /**
   * Returns the stored {@link ReusedResult}, or a {@link StoreFailure} if it belongs to another
   * job; empty when this attempt is to compute the result. Blocks.
   */
  Optional<Object> findOrClaim();

  /** Stores a result unless the key has one, and returns what the task is to return. May block. */
  @Nullable Object store(@Nullable Object result);

  /** Gives up the claim of the key, if this attempt may have it. Does not block. */
  void release();
}
