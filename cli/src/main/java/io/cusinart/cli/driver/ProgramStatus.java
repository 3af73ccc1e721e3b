package io.cusinart.cli.driver;

import static java.util.Objects.requireNonNull;

/**
 * The state of a program in the cluster. Immutable.
 *
 * @param name the text of its {@link ProgramName}
 * @param owner the name in the submitter's certificate; without TLS, the submitter's user name
 * @param state running, finished, failed, cancelled or lost
 * @param exitStatus that of its process; -1 if it runs or is lost
 * @param startedMillis the time of its start on its worker's clock
 * @param elapsedMillis the time from its start until now or until its end
 * @param detail who has cancelled it, or why it is lost or was killed; otherwise empty
 */
public record ProgramStatus(
    String name,
    String owner,
    String state,
    int exitStatus,
    long startedMillis,
    long elapsedMillis,
    String detail) {

  /** The state of a program that a user has cancelled. */
  public static final String CANCELLED = "cancelled";

  /** The state of a program that has ended with its worker. */
  public static final String LOST = "lost";

  private static final String RUNNING = "running";

  /** The beginning of the detail of a program whose worker is absent, in all releases. */
  private static final String ABSENT = "its worker has died, or is cut off from the cluster";

  /** Rejects missing components. */
  public ProgramStatus {
    requireNonNull(name, "name");
    requireNonNull(owner, "owner");
    requireNonNull(state, "state");
    requireNonNull(detail, "detail");
  }

  static ProgramStatus started(ProgramName name, String owner, long nowMillis) {
    return new ProgramStatus(name.toString(), owner, RUNNING, -1, nowMillis, 0, "");
  }

  /** Tests if the program has not ended. */
  public boolean runs() {
    return state.equals(RUNNING);
  }

  /**
   * Tests if the program only counts as lost because its worker is absent, and so may still run.
   */
  public boolean mayStillRun() {
    return state.equals(LOST) && detail.startsWith(ABSENT);
  }

  long endedMillis() {
    return startedMillis + elapsedMillis;
  }

  /** Returns this status with the elapsed time of a running program brought up to date. */
  ProgramStatus at(long nowMillis) {
    return runs() ? with(state, exitStatus, detail, nowMillis) : this;
  }

  ProgramStatus exited(int status, long nowMillis) {
    return with(status == 0 ? "finished" : "failed", status, "", nowMillis);
  }

  ProgramStatus cancelled(int status, String by, long nowMillis) {
    return with(CANCELLED, status, "by " + by, nowMillis);
  }

  ProgramStatus lost(String reason, long nowMillis) {
    return with(LOST, -1, reason, nowMillis);
  }

  ProgramStatus unconfirmed(long sinceMillis) {
    return lost(ABSENT + "; the program may still run", sinceMillis);
  }

  ProgramStatus plusDetail(String more) {
    return with(
        state, exitStatus, detail.isEmpty() ? more : detail + ", and " + more, endedMillis());
  }

  private ProgramStatus with(String newState, int status, String newDetail, long nowMillis) {
    long elapsed = Math.max(0, nowMillis - startedMillis);
    return new ProgramStatus(name, owner, newState, status, startedMillis, elapsed, newDetail);
  }
}
