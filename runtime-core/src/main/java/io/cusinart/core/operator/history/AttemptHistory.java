package io.cusinart.core.operator.history;

import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.operator.history.TimelinePage.State;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.protocol.context.TimedRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A sample of the attempts that a worker has run. Thread-safe.
 *
 * <p>Attempts of different lengths, and those that failed or repeat an earlier one, are sampled
 * separately, so that many attempts of one kind do not hide the others, such as a straggler.
 */
public final class AttemptHistory {

  /** The number of latest attempts that are kept, in memory. */
  static final int CAPACITY = 4_096;

  /**
   * The attempts that are recorded at once, before the steady rate applies. Each range of run times
   * has this allowance, and so do the exceptional attempts.
   */
  static final int BURST = 200;

  static final int PER_SECOND = 50;
  private static final long LONG_NANOS = 50_000_000;

  /** The number of classes of length. Each begins at four times the length of the one before. */
  private static final int LENGTHS = 8;

  /** Shorter inputs are not ranked, because that would add noticeably to their cost. */
  private static final long MIN_RANKED_NANOS = 1_000_000;

  private static final int MAX_JOBS = 200;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long SAMPLED_NOTICE_NANOS = 3 * SECOND_NANOS;

  private final String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
  private final TimedRuns runs = new TimedRuns();
  private final TimedRuns jobs = new TimedRuns(MAX_JOBS);
  private final long neverSkippedNanos;
  private final List<RateSampler> byLength;
  private final RateSampler exceptionalAttempts;
  private volatile long skippedNanos;

  // Guarded by this object.
  private final Deque<AttemptRecord> records = new ArrayDeque<>();
  private long last;

  /** Creates an empty history. */
  public AttemptHistory(long nowNanos) {
    byLength =
        Stream.generate(() -> new RateSampler(PER_SECOND, BURST, nowNanos)).limit(LENGTHS).toList();
    exceptionalAttempts = new RateSampler(PER_SECOND, BURST, nowNanos);
    neverSkippedNanos = nowNanos - SAMPLED_NOTICE_NANOS;
    skippedNanos = neverSkippedNanos;
  }

  /** Records an attempt that has ended with this reply, and returns false if it is left out. */
  public boolean record(RunningAttempt attempt, Reply reply, long nowNanos) {
    if (reply instanceof Reply.Refused
        || reply instanceof Reply.Foreign
        || reply instanceof Reply.Recalled) {
      return false; // The computation was never called.
    }
    Optional<String> run = TimedRun.in(attempt.request().originOrNone().headers());
    if (run.isPresent()) {
      runs.record(
          run.get(),
          NotableInput.ofEnded(attempt, nowNanos),
          AttemptRecord.nameOf(attempt),
          attempt.startedInputs(),
          attempt.inputNanos(nowNanos));
    }
    if (nowNanos - attempt.startedNanos() >= MIN_RANKED_NANOS) {
      rankInJob(attempt, nowNanos);
    }
    State state = stateOf(attempt, reply);
    boolean exceptional =
        state != State.COMPLETED
            || (attempt.request().key().number() > 1 && !attempt.wasMoved())
            || attempt.request().originOrNone().recomputation();
    boolean admitted = admit(exceptional, nowNanos - attempt.startedNanos(), nowNanos);
    if (admitted) {
      add(AttemptRecord.of(attempt, state, nowNanos));
    }
    return admitted;
  }

  private void rankInJob(RunningAttempt attempt, long nowNanos) {
    Optional<RunningAttempt.Element> element = attempt.slowestElement();
    if (element.isEmpty() || element.get().nanos() >= MIN_RANKED_NANOS) {
      NotableInput slowest = NotableInput.ofEnded(attempt, nowNanos);
      String job = slowest.place().map(JobInput::jobId).orElse("");
      if (!job.isEmpty()) {
        jobs.record(job, slowest, "", 1, slowest.nanos());
      }
    }
  }

  private static State stateOf(RunningAttempt attempt, Reply reply) {
    if (attempt.firstFailure().isPresent()) {
      return State.FAILED;
    }
    return reply instanceof Reply.GivenUp ? State.CANCELLED : State.COMPLETED;
  }

  boolean admit(boolean exceptional, long ranNanos, long nowNanos) {
    int length = lengthOf(ranNanos);
    boolean admitted =
        exceptional
            ? exceptionalAttempts.admit(nowNanos)
                || (length > 0 && byLength.get(length).admit(nowNanos))
            : byLength.get(length).admit(nowNanos);
    // Writes at most once a second, because all task threads read this field.
    if (!admitted && nowNanos - skippedNanos > SECOND_NANOS) {
      skippedNanos = nowNanos;
    }
    return admitted;
  }

  private static int lengthOf(long ranNanos) {
    int length = 0;
    for (long from = LONG_NANOS; ranNanos >= from && length < LENGTHS - 1; from *= 4) {
      length++;
    }
    return length;
  }

  /** Returns the times of the run with this id. */
  RunTimes timesOf(String run) {
    return runs.find(run);
  }

  /** Returns the slowest inputs of the job with this id. */
  List<InputTime> slowestOfJob(String job) {
    return jobs.find(job).slowest();
  }

  synchronized void add(AttemptRecord ended) {
    if (records.size() == CAPACITY) {
      records.removeFirst();
    }
    records.addLast(ended);
    last++;
  }

  /**
   * Returns the attempts that have ended after the one with this number. If the number belongs to
   * another history, returns all that are kept.
   */
  TimelinePage page(
      TimelineCommand.Cursor cursor, long completed, List<AttemptRecord> running, long nowNanos) {
    List<AttemptRecord> ended;
    long newest;
    synchronized (this) {
      newest = last;
      long unseen = id.equals(cursor.history()) ? last - Math.clamp(cursor.after(), 0, last) : last;
      ended = records.reversed().stream().limit(unseen).toList().reversed();
    }
    var inputs = new HashMap<String, InputTime>();
    // An attempt that has just ended may be in both lists.
    List<TimelinePage.Span> runningSpans = spansOf(running, inputs, nowNanos);
    List<TimelinePage.Span> endedSpans = spansOf(ended, inputs, nowNanos);
    return new TimelinePage(
        id,
        newest,
        completed,
        nowNanos - skippedNanos < SAMPLED_NOTICE_NANOS,
        endedSpans,
        runningSpans,
        inputs,
        completeMicros(nowNanos));
  }

  /** Attempts may have been left out for a second after the one that was noted. */
  private long completeMicros(long nowNanos) {
    long skipped = skippedNanos;
    return skipped == neverSkippedNanos
        ? Long.MAX_VALUE
        : Math.max(0, nowNanos - skipped - SECOND_NANOS) / 1_000;
  }

  /** Converts records, and adds those of their inputs that say more than the span. */
  private static List<TimelinePage.Span> spansOf(
      List<AttemptRecord> attempts, Map<String, InputTime> inputs, long nowNanos) {
    var spans = new ArrayList<TimelinePage.Span>();
    for (AttemptRecord each : attempts) {
      spans.add(each.toSpan(nowNanos));
      if (each.elements() > 1 || each.input().place().isPresent()) {
        inputs.put(spans.getLast().key(), each.input().describe(""));
      }
    }
    return spans;
  }
}
