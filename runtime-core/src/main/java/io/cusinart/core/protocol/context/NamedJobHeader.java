package io.cusinart.core.protocol.context;

import java.util.Map;
import java.util.Optional;

/**
 * Marks the tasks of a job with keys whose program has given it the name in {@link JobInput}. The
 * value is the job's id, because a worker that does not know the header passes it on to nested
 * tasks. Stateless.
 */
public final class NamedJobHeader {
  private static final String NAME = "cusinart.named";

  private NamedJobHeader() {}

  /** Returns the headers with the mark for this job. */
  public static Map<String, String> addTo(Map<String, String> headers, JobInput job) {
    return ContextHeaders.merge(headers, Map.of(NAME, job.jobId()));
  }

  /** Returns the name of the task's job; empty unless the job is marked. */
  public static Optional<String> nameIn(Map<String, String> headers) {
    return Optional.ofNullable(headers.get(NAME))
        .flatMap(id -> JobInput.in(headers).filter(job -> job.jobId().equals(id)))
        .map(JobInput::jobName);
  }

  static Map<String, String> removeFrom(Map<String, String> headers) {
    return ContextHeaders.remove(headers, NAME);
  }
}
