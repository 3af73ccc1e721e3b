package io.cusinart.core.engine;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Outcome;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.submission.jobs.JobProgress;
import io.cusinart.core.submission.jobs.JobReporter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Reports the first runs of a {@code mapShared} as one job. Thread-safe. */
final class SharedJob {

  private final JobReporter reporter;
  private final Optional<JobProgress> progress;
  private final AtomicInteger open;

  /** Starts a job of this many inputs. */
  SharedJob(
      JobReporter reporter,
      DistributedComputation<?, ?> computation,
      int inputs,
      JobOptions options) {
    this.reporter = reporter;
    this.progress =
        MapJob.startProgress(reporter, BodyThreads.isCurrent(), computation, inputs, options);
    this.open = new AtomicInteger(inputs);
    if (inputs == 0) {
      end(JobReporter.End.FINISHED);
    }
  }

  /** Returns the entry in the list of jobs; empty if the job is not listed. */
  Optional<JobProgress> progress() {
    return progress;
  }

  /** Counts an outcome. The first one without a result ends the job. */
  void count(Outcome<?> outcome) {
    if (outcome instanceof Outcome.Cancelled<?> cancelled
        && cancelled.by() != Outcome.Cause.DEADLINE) {
      end(JobReporter.End.CANCELLED);
      return;
    }
    progress.ifPresent(job -> job.count(List.of(outcome)));
    if (!(outcome instanceof Outcome.Completed)) {
      end(JobReporter.End.FAILED);
    } else if (open.decrementAndGet() == 0) {
      end(JobReporter.End.FINISHED);
    }
  }

  void end(JobReporter.End end) {
    progress.ifPresent(job -> reporter.end(job, end));
  }
}
