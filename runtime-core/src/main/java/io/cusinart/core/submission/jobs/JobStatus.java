package io.cusinart.core.submission.jobs;

import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;

/**
 * A snapshot of a job. Immutable.
 *
 * @param id random identifier
 * @param name the job's name, or the class of its computation
 * @param submitter name of the node that has submitted it
 * @param state running, finished, failed, cancelled, or unknown if the submitter stopped reporting
 * @param inputs the numbers of inputs
 * @param elapsedMillis time from the start until now or until the end
 * @param perSecond outcomes per second: recently while the job runs, otherwise overall
 * @param remainingMillis estimated time left; -1 if there is no estimate
 */
public record JobStatus(
    String id,
    String name,
    String submitter,
    String state,
    Inputs inputs,
    long elapsedMillis,
    double perSecond,
    long remainingMillis) {
  /** Puts the running jobs first, the oldest at the top, and keeps the order of the others. */
  public static final Comparator<JobStatus> RUNNING_FIRST =
      Comparator.comparingLong(each -> each.runs() ? -each.elapsedMillis() : 1);

  static final String RUNNING = "running";

  /**
   * The numbers of a job's inputs.
   *
   * @param done inputs with a result
   * @param failed inputs with any other outcome
   * @param total all inputs; -1 unless they are a collection
   * @param reused those of the done inputs whose result was read from the result store
   */
  public record Inputs(long done, long failed, long total, long reused) {}

  /** Tests if the job was running at this report. */
  public boolean runs() {
    return state.equals(RUNNING);
  }

  /** Returns this job after its submitter has stopped reporting. */
  public JobStatus asUnknown() {
    return new JobStatus(id, name, submitter, "unknown", inputs, elapsedMillis, perSecond, -1);
  }

  /** Formats a duration as {@code H:MM:SS}, or a negative one as a dash. */
  public static String formatMillis(long millis) {
    Duration time = Duration.ofMillis(millis);
    return millis < 0
        ? "-"
        : String.format(
            Locale.ROOT,
            "%d:%02d:%02d",
            time.toHours(),
            time.toMinutesPart(),
            time.toSecondsPart());
  }
}
