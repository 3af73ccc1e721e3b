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

  /** Records an attempt that has ended. {@code wake} is run when its build is unloaded. */
  void add(TaskAttempt attempt, Runnable wake) {
    TaskScope.Build build = attempt.body().build();
    if (build != null && unloaded.add(build.unloaded())) {
      build.onUnload(wake);
    }
  }

  /** Tests if the thread must end. */
  boolean hasUnloaded() {
    return !unloaded.isEmpty() && unloaded.stream().anyMatch(BooleanSupplier::getAsBoolean);
  }
}
