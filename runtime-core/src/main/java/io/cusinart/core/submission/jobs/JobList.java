package io.cusinart.core.submission.jobs;

import java.util.LinkedHashMap;
import java.util.List;

/** The running and recent jobs that a node has heard of. Thread-safe. */
final class JobList {

  /** The number of jobs beyond which the oldest finished one is dropped. */
  static final int MAX_JOBS = 200;

  private static final long SILENCE_NANOS = 10_000_000_000L;

  private record Report(JobStatus status, long nanos) {}

  /** In the order of their last reports. */
  private final LinkedHashMap<String, Report> reports = new LinkedHashMap<>();

  /** Records a report. If the list is full, the oldest job that does not run is dropped. */
  synchronized void update(JobStatus status, long nowNanos) {
    Report before = reports.get(status.id());
    if (before != null && !before.status().runs()) {
      return;
    }
    reports.putLast(status.id(), new Report(status, nowNanos));
    if (reports.size() > MAX_JOBS) {
      Report oldest =
          reports.values().stream()
              .filter(each -> !current(each, nowNanos).runs())
              .findFirst()
              .orElseGet(() -> reports.sequencedValues().getFirst());
      reports.remove(oldest.status().id());
    }
  }

  /** Returns the running jobs, then the others from the newest to the oldest. */
  synchronized List<JobStatus> list(long nowNanos) {
    return reports.sequencedValues().reversed().stream()
        .map(each -> current(each, nowNanos))
        .sorted(JobStatus.RUNNING_FIRST)
        .toList();
  }

  private static JobStatus current(Report report, long nowNanos) {
    boolean silent = report.status().runs() && nowNanos - report.nanos() > SILENCE_NANOS;
    return silent ? report.status().asUnknown() : report.status();
  }
}
