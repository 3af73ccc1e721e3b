package io.cusinart.core.submission.placement;

/**
 * The limits up to which a job reads its inputs ahead of their outcomes. Immutable.
 *
 * <p>Each limit is at least twice the slots of the job's pool, so that an input is ready whenever a
 * slot becomes free.
 *
 * @param batches the number of tasks or batches in flight, including held ones
 * @param inputs the number of inputs in flight
 * @param streamInputs the number of inputs that a stream has in flight or unread
 */
public record JobWindow(int batches, int inputs, int streamInputs) {

  /** The windows of an engine's jobs, which follow the size of the cluster. Thread-safe. */
  public interface Source {

    /**
     * Returns the window of a job in the cpu pool or in the blocking pool. {@code wake} is called
     * once, on another thread, when that may have changed.
     */
    JobWindow window(boolean blocking, Runnable wake);

    /**
     * Returns how many blocking inputs may form the next batch of a job.
     *
     * @param capacity number of inputs that the job may have in flight
     * @param read number of inputs that it has read
     */
    int maxBlockingBatch(long capacity, long read);

    /** Forgets the action of a job that has ended. */
    void removeWaiter(Runnable wake);
  }

  /** The window on a small cluster. */
  public static final JobWindow SMALLEST = new JobWindow(1_024, 16_384, 4_096);

  private static final int TASKS_PER_SLOT = 2;
  private static final int BATCHES_PER_PROCESSOR = 4;

  /** Returns the window on workers with these processors, and these slots in the job's pool. */
  public static JobWindow of(int processors, int slots) {
    int tasks = Math.clamp((long) TASKS_PER_SLOT * slots, 0, Integer.MAX_VALUE);
    return new JobWindow(
        Math.max(SMALLEST.batches, Math.max(tasks, BATCHES_PER_PROCESSOR * processors)),
        Math.max(SMALLEST.inputs, tasks),
        Math.max(SMALLEST.streamInputs, tasks));
  }

  /**
   * Returns how many inputs a stream may have in flight in addition to those of a small cluster.
   */
  public int extraStreamInputs() {
    return streamInputs - SMALLEST.streamInputs;
  }
}
