package io.cusinart.childjvms.driver;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a program in the cluster. Immutable.
 *
 * @param name the text of its {@link ProgramName}
 * @param owner the name in the submitter's certificate; without TLS, the submitter's user name
 * @param state running, restarting, finished, failed, cancelled or lost
 * @param exitStatus that of its process; -1 if it runs or is lost
 * @param startedMillis the time of its start on its worker's clock
 * @param elapsedMillis the time from its start until now or until its end
 * @param detail who has cancelled it, why it is lost or was killed, or where its attempt runs;
 *     otherwise empty
 * @param attempt the last attempt of a program with restarts; otherwise null
 */
public record ProgramStatus(
    String name,
    String owner,
    String state,
    int exitStatus,
    long startedMillis,
    long elapsedMillis,
    String detail,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Attempt attempt) {

  /**
   * One run of the {@code main} of a program with restarts.
   *
   * @param number begins with 1
   * @param restartsLeft the number of further losses that the program survives
   */
  public record Attempt(int number, String worker, int restartsLeft) {}

  /** The state of a program that a user has cancelled. */
  public static final String CANCELLED = "cancelled";

  /** The state of a program that has ended with its worker. */
  public static final String LOST = "lost";

  /** The reason why an attempt has lost its lease. */
  static final String CUT_OFF =
      "its worker has died or has lost contact with its other holders or its disk";

  private static final String RUNNING = "running";
  private static final String RESTARTING = "restarting";

  /** Only workers see this state, which hides the older reports of absent holders. */
  private static final String DELETED = "deleted";

  /** The beginning of the detail of a program whose worker is absent, which commands match. */
  private static final String ABSENT = "its worker has died, or is cut off from the cluster";

  /** Rejects missing components. */
  public ProgramStatus {
    requireNonNull(name, "name");
    requireNonNull(owner, "owner");
    requireNonNull(state, "state");
    requireNonNull(detail, "detail");
  }

  static ProgramStatus started(ProgramName name, String owner, long nowMillis) {
    return new ProgramStatus(name.toString(), owner, RUNNING, -1, nowMillis, 0, "", null);
  }

  /** Tests if the program has not ended, and is not between two attempts. */
  public boolean runs() {
    return state.equals(RUNNING);
  }

  /** Tests if the program neither runs nor waits for its next attempt. */
  public boolean hasEnded() {
    return !runs() && !state.equals(RESTARTING);
  }

  /** Returns the name of the worker on which {@code main} runs or has run last. */
  public String worker() {
    return attempt == null ? name.substring(name.indexOf('@') + 1) : attempt.worker();
  }

  /** Tests if the program would be lost if this worker were stopped. */
  public boolean endsWithWorker(String node) {
    return runs() && attempt == null && worker().equals(node);
  }

  int attemptNumber() {
    return attempt == null ? 1 : attempt.number();
  }

  boolean hasRestartLeft() {
    return attempt != null && attempt.restartsLeft() > 0;
  }

  boolean isSameAttempt(ProgramStatus other) {
    return attemptNumber() == other.attemptNumber() && worker().equals(other.worker());
  }

  @JsonIgnore
  boolean isDeleted() {
    return state.equals(DELETED);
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
    return hasEnded() ? this : with(state, exitStatus, detail, nowMillis);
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

  /** Returns the status of the first attempt of a program that has just started. */
  ProgramStatus withRestarts(int restarts) {
    return running(new Attempt(1, worker(), restarts));
  }

  ProgramStatus restartedOn(String worker, long nowMillis) {
    Attempt last = requireNonNull(attempt);
    return at(nowMillis).running(new Attempt(last.number() + 1, worker, last.restartsLeft()));
  }

  private ProgramStatus running(Attempt next) {
    String text =
        "attempt %s on worker %s; restarts left: %s"
            .formatted(next.number(), next.worker(), next.restartsLeft());
    return new ProgramStatus(name, owner, RUNNING, -1, startedMillis, elapsedMillis, text, next);
  }

  /** Returns the status after the loss of an attempt, which uses up a restart. */
  ProgramStatus interrupted(String reason, long nowMillis) {
    Attempt last = requireNonNull(attempt);
    if (last.restartsLeft() == 0) {
      return lost(reason + ", and no restart is left", nowMillis);
    }
    var used = new Attempt(last.number(), last.worker(), last.restartsLeft() - 1);
    return running(used).with(RESTARTING, -1, reason, nowMillis);
  }

  /** Returns the end to report instead of this one if the program's results are not durable. */
  ProgramStatus notDurable(String reason) {
    if (exitStatus < 0 || state.equals(CANCELLED)) {
      return this;
    }
    String text =
        "main has exited with status %s, but its files and output cannot be stored on worker %s: %s"
            .formatted(exitStatus, worker(), reason);
    if (hasRestartLeft()) {
      return interrupted(text, endedMillis());
    }
    return exitStatus == 0 ? lost(text, endedMillis()) : this;
  }

  /** Returns the status after a worker has stopped an attempt in order to leave. */
  ProgramStatus moved(long nowMillis) {
    return with(RESTARTING, -1, "worker %s has stopped it to leave".formatted(worker()), nowMillis);
  }

  /** Returns the status to show while a majority has not stored the program's end. */
  ProgramStatus ending() {
    return running(requireNonNull(attempt));
  }

  /** Returns the status to show while the holders have no leader. */
  ProgramStatus waiting(int majority, List<String> holders) {
    String text =
        "waiting for %s of the workers %s, one of them with room for it"
            .formatted(majority, String.join(", ", holders));
    return with(RESTARTING, -1, text, endedMillis());
  }

  ProgramStatus deleted() {
    return with(DELETED, exitStatus, detail, endedMillis());
  }

  ProgramStatus plusDetail(String more) {
    return with(
        state, exitStatus, detail.isEmpty() ? more : detail + ", and " + more, endedMillis());
  }

  private ProgramStatus with(String newState, int status, String newDetail, long nowMillis) {
    long elapsed = Math.max(0, nowMillis - startedMillis);
    return new ProgramStatus(
        name, owner, newState, status, startedMillis, elapsed, newDetail, attempt);
  }
}
