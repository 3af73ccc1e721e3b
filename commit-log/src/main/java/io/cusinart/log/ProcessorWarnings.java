package io.cusinart.log;

import io.cusinart.api.Outcome;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the records that fail or hold up their group. Not thread-safe. */
final class ProcessorWarnings {

  private static final Logger LOG = LoggerFactory.getLogger(LogProcessor.class);
  private static final Duration HOLD_UP = Duration.ofSeconds(30);
  private static final int LOGGED_REPEAT = 5;
  private static final int MAX_REASON_CHARS = 1_000;

  private final String log;
  private final String group;
  private final Scheduler scheduler;
  private Registration holdUp = () -> {};
  private long awaitedOffset = -1;
  private final NavigableMap<Long, Integer> repeatsByOffset = new TreeMap<>();
  private long nextRepeatedOffset;
  private long deadLetters;
  private long nextLogged = 1;

  ProcessorWarnings(String log, String group, Scheduler scheduler) {
    this.log = log;
    this.group = group;
    this.scheduler = scheduler;
  }

  /** Begins the wait for the output of the next record in order, unless it has begun. */
  void startWaiting(long offset) {
    if (offset != awaitedOffset) {
      awaitedOffset = offset;
      holdUp = scheduler.after(HOLD_UP, () -> warnOfHoldUp(offset));
    }
  }

  void stopWaiting() {
    holdUp.close();
    awaitedOffset = -1;
  }

  /** Forgets the repeats of the records before an offset. */
  void forgetBefore(long offset) {
    repeatsByOffset.headMap(offset).clear();
  }

  private void warnOfHoldUp(long offset) {
    LOG.warn(
        "Offset {} of [{}] has held up group [{}] for {} s; if its task hangs, set a shorter timeout with withOptions",
        offset,
        log,
        group,
        HOLD_UP.toSeconds());
  }

  /** Logs the fifth repeat of a record, and then none of the others that are being repeated. */
  void onRepeated(long offset, Outcome<?> outcome) {
    if (repeatsByOffset.merge(offset, 1, Integer::sum) != LOGGED_REPEAT
        || offset < nextRepeatedOffset) {
      return;
    }
    nextRepeatedOffset = repeatsByOffset.lastKey() + 1;
    String reason =
        outcome instanceof Outcome.Failed<?> failed
            ? failed.cause().getMessage()
            : outcome.toString();
    LOG.warn(
        "Group [{}] keeps repeating {} records of [{}]: offset {}: {}",
        group,
        repeatsByOffset.size(),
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
