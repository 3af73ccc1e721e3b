package io.cusinart.dashboard.internal;

import io.cusinart.core.submission.jobs.JobStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The jobs that any worker has listed, because one that has restarted knows only the later ones.
 * Thread-safe. Does no I/O.
 */
final class JobTable {
  /** More than a worker lists, so that a job which was dropped here does not come back. */
  static final int MAX_JOBS = 400;

  private static final long SILENCE_MILLIS = 10_000;

  private record Entry(JobStatus job, long listed) {
    JobStatus at(long now) {
      return job.runs() && now - listed > SILENCE_MILLIS ? job.asUnknown() : job;
    }
  }

  /** In the order of their last changes. */
  private final SequencedMap<String, Entry> entries = new LinkedHashMap<>();

  /** Adds the list of a worker, in which the latest jobs come first. */
  synchronized void listReceived(List<JobStatus> jobs, long now) {
    for (JobStatus job : jobs.reversed()) {
      Entry known = entries.get(job.id());
      if (known != null && job.equals(known.job())) {
        entries.put(job.id(), new Entry(job, now));
      } else if (known == null || isLater(job, known.job())) {
        entries.putLast(job.id(), new Entry(job, now));
      }
    }
    while (entries.size() > MAX_JOBS) {
      entries.pollFirstEntry();
    }
  }

  private static boolean isLater(JobStatus job, JobStatus known) {
    return !hasEnded(known) && (hasEnded(job) || job.elapsedMillis() >= known.elapsedMillis());
  }

  private static boolean hasEnded(JobStatus job) {
    return !job.runs() && !job.state().equals("unknown");
  }

  /** Returns the running jobs, then the others from the newest to the oldest. */
  synchronized List<JobStatus> list(long now) {
    return entries.sequencedValues().reversed().stream()
        .map(each -> each.at(now))
        .sorted(JobStatus.RUNNING_FIRST)
        .toList();
  }

  synchronized Optional<JobStatus> find(String id, long now) {
    return Optional.ofNullable(entries.get(id)).map(each -> each.at(now));
  }
}
