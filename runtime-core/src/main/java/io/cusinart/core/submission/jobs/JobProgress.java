package io.cusinart.core.submission.jobs;

import io.cusinart.api.Outcome;
import io.cusinart.core.protocol.context.JobInput;
import java.util.List;

/** Counts the outcomes of a job, and estimates its rate and remaining time. Thread-safe. */
public final class JobProgress {
  /** The rate is that of the last one or two periods, so it follows workers that join or leave. */
  private static final long PERIOD_NANOS = 15_000_000_000L;

  private static final int MIN_OUTCOMES_PER_PERIOD = 32;

  private record Mark(long outcomes, long nanos) {}

  private final String id;
  private final String name;
  private final String submitter;
  private final long total;
  private final Mark start;
  private Mark older;
  private Mark newer;
  private long done;
  private long failed;
  private long reused;

  JobProgress(String id, String name, String submitter, long total, long nowNanos) {
    this.id = id;
    this.name = name;
    this.submitter = submitter;
    this.total = total;
    this.start = new Mark(0, nowNanos);
    this.older = start;
    this.newer = start;
  }

  /** Returns the name and the id of the job, as its tasks carry them. */
  public String label() {
    return JobInput.labelOf(name, id);
  }

  /** Counts outcomes. */
  public synchronized void count(List<? extends Outcome<?>> outcomes) {
    for (Outcome<?> outcome : outcomes) {
      if (outcome instanceof Outcome.Completed) {
        done++;
      } else {
        failed++;
      }
    }
  }

  /** Sets the number of results that were read from the result store. */
  public synchronized void setReused(long count) {
    reused = Math.max(reused, count);
  }

  synchronized JobStatus status(String state, long nowNanos) {
    long outcomes = done + failed;
    if (nowNanos - newer.nanos() >= PERIOD_NANOS
        && outcomes - newer.outcomes() >= MIN_OUTCOMES_PER_PERIOD) {
      older = newer;
      newer = new Mark(outcomes, nowNanos);
    }
    boolean running = state.equals(JobStatus.RUNNING);
    Mark since = running ? older : start;
    double perSecond = (outcomes - since.outcomes()) * 1e9 / Math.max(1, nowNanos - since.nanos());
    long remaining =
        running && total >= outcomes && perSecond > 0
            ? Math.round((total - outcomes) * 1e3 / perSecond)
            : -1;
    return new JobStatus(
        id,
        name,
        submitter,
        state,
        new JobStatus.Inputs(done, failed, total, Math.min(done, reused)),
        (nowNanos - start.nanos()) / 1_000_000,
        perSecond,
        remaining);
  }

  /** Returns whether an input has ended without a result. */
  public synchronized boolean hasFailures() {
    return failed > 0;
  }
}
