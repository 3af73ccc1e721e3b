package io.cusinart.core.execution;

/**
 * The number of stuck bodies at which a worker pool rejects tasks. Pure; not thread-safe.
 *
 * <p>At the default of {@code cusinart.execution.max-stuck}, the limit rises so far that the
 * cancellation of one job does not reach it. Bodies that get stuck again and again still do.
 */
final class StuckLimit {
  private static final int DEFAULT_SETTING = 16;
  private static final int PER_CPU_THREAD = 4;

  private int setting;
  private int cpuThreads;

  /** The most bodies that were cancelled together since the pool last had no stuck one. */
  private int largestWave;

  /** Sets the value of the setting, and the configured threads of a cpu pool or else 0. */
  void adapt(int newSetting, int newCpuThreads) {
    setting = newSetting;
    cpuThreads = newCpuThreads;
  }

  /** Records the number of stuck bodies, and that of the cancelled ones that may become stuck. */
  void observe(int stuck, int cancelled) {
    if (stuck < value()) {
      largestWave = stuck == 0 ? cancelled : Math.max(largestWave, cancelled);
    }
  }

  int value() {
    return setting == DEFAULT_SETTING
        ? Math.max(setting, Math.max(PER_CPU_THREAD * cpuThreads, 2 * largestWave))
        : setting;
  }
}
