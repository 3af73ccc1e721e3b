package io.cusinart.core.execution;

import org.jspecify.annotations.Nullable;

/**
 * A result that a body has read from the result store instead of computing it. The executor sends
 * the value alone and marks it in its reply.
 */
public record ReusedResult(@Nullable Object value) {

  /** Returns the value that is sent for what a body has returned. */
  static @Nullable Object unwrap(@Nullable Object result) {
    return result instanceof ReusedResult reused ? reused.value() : result;
  }
}
