package io.cusinart.core.execution;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The shipped builds whose code has run on one thread of a pool. The thread ends once one of them
 * is unloaded, because its thread-local variables may keep that build in memory. Not thread-safe.
 */
final class UsedBuilds {

  private final List<BooleanSupplier> unloaded = new ArrayList<>();

  /** Records an attempt that has ended. {@code wake} is run when its build is unloaded. */
  void add(TaskAttempt attempt, Runnable wake) {
    TaskScope.Build build = attempt.body().build();
    if (build != null && !unloaded.contains(build.unloaded())) {
      unloaded.add(build.unloaded());
      build.onUnload(wake);
    }
  }

  /** Tests if the thread must end. */
  boolean hasUnloaded() {
    for (BooleanSupplier build : unloaded) {
      if (build.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }
}
