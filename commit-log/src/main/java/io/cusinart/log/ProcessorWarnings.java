package io.cusinart.log;

import io.cusinart.api.Outcome;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the records that fail or hold up their group. Used by the processor's thread only. */
final class ProcessorWarnings {

  private static final Logger LOG = LoggerFactory.getLogger(LogProcessor.class);
  private static final Duration HOLD_UP = Duration.ofSeconds(30);
  private static final int MAX_REASON_CHARS = 1_000;

  private final String log;
  private final String group;
  private final Scheduler scheduler;
  private Registration holdUp = () -> {};
  private long deadLetters;
  private long nextLogged = 1;

  ProcessorWarnings(String log, String group, Scheduler scheduler) {
    this.log = log;
    this.group = group;
    this.scheduler = scheduler;
  }

  /** Begins the wait for the output of the next record in order. */
  void startWaiting(long offset) {
    holdUp = scheduler.after(HOLD_UP, () -> warnOfHoldUp(offset));
  }

  void stopWaiting() {
    holdUp.close();
  }

  private void warnOfHoldUp(long offset) {
    LOG.warn(
        "Offset {} of [{}] has held up group [{}] for {} s; if its task hangs, set a shorter timeout with withOptions",
        offset,
        log,
        group,
        HOLD_UP.toSeconds());
  }

  void onRepeated(long records, long offset, Outcome<?> outcome) {
    String reason =
        outcome instanceof Outcome.Failed<?> failed
            ? failed.cause().getMessage()
            : outcome.toString();
    LOG.warn(
        "Group [{}] keeps repeating {} records of [{}]: offset {}: {}",
        group,
        records,
        log,
        offset,
        HealthIssue.oneLine(reason, MAX_REASON_CHARS));
  }

  /** Logs the first, the tenth, the hundredth and so on. */
  void onDeadLetter(long offset, CommitLogRecord letter, String target) {
    if (++deadLetters == nextLogged) {
      nextLogged *= 10;
      LOG.warn(
          "Group [{}] sends offset {} of [{}] to [{}] (failure {}): {}",
          group,
          offset,
          log,
          target,
          deadLetters,
          letter.header("error").orElse("the record has no room for its error"));
    }
  }
}
