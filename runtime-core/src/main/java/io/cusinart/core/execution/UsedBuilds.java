package io.cusinart.core.execution;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The shipped builds whose code has run on one thread of a pool. The thread ends once one of them
 * is unloaded, because its thread-local variables may keep that build in memory. Not thread-safe.
 */
final class UsedBuilds {
  private final Set<BooleanSupplier> unloaded = Collections.newSetFromMap(new IdentityHashMap<>());

  /** Records an attempt that has ended. Returns true if the thread must end. */
  boolean mustEndAfter(TaskAttempt attempt) {
    TaskScope.Build build = attempt.body().build();
    if (build != null) {
      unloaded.add(build.unloaded());
    }
    return !unloaded.isEmpty() && unloaded.stream().anyMatch(BooleanSupplier::getAsBoolean);
  }
}
