package io.cusinart.benchmarks.harness;

/** The kinds of measured tasks. Immutable. */
public enum TaskKind {
  /** Returns the number of the task, so that only the cost of the system is measured. */
  NO_OP(0),
  /** Uses a millisecond of CPU time, and returns the nanoseconds actually used. */
  BURN(1),
  /** Uses as many microseconds of CPU time as its number, and returns the nanoseconds used. */
  SPIN(2);

  private static final long BURN_NANOS = 1_000_000;

  /** System property that is true in the process of the driver, which must not run tasks. */
  public static final String IN_DRIVER = "peers.driver";

  private static final boolean IS_DRIVER = Boolean.getBoolean(IN_DRIVER);

  private final int code;

  TaskKind(int code) {
    this.code = code;
  }

  /** Returns the code of this kind in messages. */
  public int code() {
    return code;
  }

  /** Returns the kind with this code. */
  public static TaskKind of(int code) {
    return switch (code) {
      case 0 -> NO_OP;
      case 1 -> BURN;
      case 2 -> SPIN;
      default -> throw new IllegalArgumentException("unknown task code " + code);
    };
  }

  /**
   * Runs the task on the calling thread.
   *
   * @throws IllegalStateException in the driver, because only remote execution is measured
   */
  public long run(int number) {
    if (IS_DRIVER) {
      throw new IllegalStateException("the driver was asked to run a task");
    }
    return switch (this) {
      case NO_OP -> number;
      case BURN -> CpuBurn.burn(BURN_NANOS, number);
      case SPIN -> CpuBurn.burnPrecisely(1_000L * number);
    };
  }
}
