package io.cusinart.core.submission.jobs;

import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes lists of job reports. Stateless. Every node loads it at its start, which a codec based on
 * reflection would slow down.
 */
final class JobStatusCodec implements MessageCodec<List<JobStatus>> {
  private static final int JOB = 1;

  private static final int ID = 1;
  private static final int NAME = 2;
  private static final int SUBMITTER = 3;
  private static final int STATE = 4;
  private static final int DONE = 5;
  private static final int FAILED = 6;
  private static final int TOTAL = 7;
  private static final int ELAPSED = 8;
  private static final int REMAINING = 9;
  private static final int RATE = 10;
  private static final int REUSED = 11;

  private static final int JOB_BYTES = 512;

  @Override
  public int sizeOf(List<JobStatus> jobs) {
    return JOB_BYTES * jobs.size();
  }

  @Override
  public void write(List<JobStatus> jobs, ProtobufWriter target) {
    for (JobStatus job : jobs) {
      target.nested(
          JOB,
          out ->
              out.text(ID, job.id())
                  .text(NAME, job.name())
                  .text(SUBMITTER, job.submitter())
                  .text(STATE, job.state())
                  .fixed(DONE, job.inputs().done())
                  .fixed(FAILED, job.inputs().failed())
                  .fixed(TOTAL, job.inputs().total())
                  .fixed(ELAPSED, job.elapsedMillis())
                  .fixed(REMAINING, job.remainingMillis())
                  .real(RATE, job.perSecond())
                  .fixed(REUSED, job.inputs().reused()));
    }
  }

  @Override
  public List<JobStatus> read(ProtobufReader source) {
    var jobs = new ArrayList<JobStatus>();
    for (int field = source.next(); field != 0; field = source.next()) {
      if (field == JOB && jobs.size() < JobList.MAX_JOBS) {
        jobs.add(readJob(source.nested()));
      } else {
        source.skip();
      }
    }
    return jobs;
  }

  private static JobStatus readJob(ProtobufReader in) {
    String[] texts = {"", "", "", "", ""};
    long[] numbers = new long[REUSED + 1];
    double rate = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case ID, NAME, SUBMITTER, STATE -> texts[field] = in.text();
        case DONE, FAILED, TOTAL, ELAPSED, REMAINING, REUSED -> numbers[field] = in.fixed();
        case RATE -> rate = in.real();
        default -> in.skip();
      }
    }
    var inputs =
        new JobStatus.Inputs(numbers[DONE], numbers[FAILED], numbers[TOTAL], numbers[REUSED]);
    return new JobStatus(
        texts[ID],
        texts[NAME],
        texts[SUBMITTER],
        texts[STATE],
        inputs,
        numbers[ELAPSED],
        rate,
        numbers[REMAINING]);
  }
}
