package io.cusinart.core.submission.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.TaskId;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Estimates, the list of jobs, and the progress bar. */
final class JobProgressTest {
  private static final long SECOND = 1_000_000_000;
  private static final Receipt RECEIPT = new Receipt(new TaskId(1, 1), List.of(), Duration.ZERO);

  private final JobProgress job = new JobProgress("id", "index", "app", 1_000, 0);

  private JobStatus completeUntil(int second, int inputs) {
    job.count(Collections.nCopies(inputs, new Outcome.Completed<>(1, RECEIPT)));
    return job.status(JobStatus.RUNNING, second * SECOND);
  }

  @Test
  void theEstimateFollowsTheRecentRate() {
    assertThat(completeUntil(100, 100).remainingMillis()).isEqualTo(900_000);
    assertThat(completeUntil(120, 200).remainingMillis()).isEqualTo(70_000);
  }

  @Test
  void theBarIsRedrawnInPlace() {
    var out = new ByteArrayOutputStream();
    job.count(List.of(new Outcome.Unknown<Integer>("lost", RECEIPT)));

    new ProgressBar(new PrintStream(out, true, StandardCharsets.UTF_8), true)
        .show(completeUntil(50, 249));

    assertThat(out.toString(StandardCharsets.UTF_8).stripTrailing())
        .isEqualTo("\rindex [#####---------------] 250/1000, 1 failed, 5.0/s, 0:02:30 left");
  }

  @Test
  void aTerminalShowsOnlyTheOldestRunningJob() {
    var out = new ByteArrayOutputStream();
    var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
    JobStatus later =
        new JobProgress("id", "later", "app", 1, SECOND).status("running", 20 * SECOND);
    JobStatus oldest = job.status("running", 20 * SECOND);

    var first = new ProgressBar(stream, true);
    ProgressBar.showAll(Map.of(first, later, new ProgressBar(stream, true), oldest));
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("index").doesNotContain("later");

    var inLog = new ProgressBar(stream, false);
    ProgressBar.showAll(Map.of(inLog, later, new ProgressBar(stream, false), oldest));
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("later");
  }

  @Test
  void theListKeepsRunningJobsAndMarksSilentOnes() {
    var list = new JobList();
    list.update(completeUntil(1, 1), 0);
    for (int i = 0; i < 2 * JobList.MAX_JOBS; i++) {
      list.update(new JobProgress("id" + i, "short", "app", 0, 0).status("finished", 0), 0);
    }

    assertThat(list.list(SECOND))
        .hasSize(JobList.MAX_JOBS)
        .first()
        .extracting(JobStatus::name)
        .isEqualTo("index");
    assertThat(list.list(60 * SECOND).getLast().state()).isEqualTo("unknown");
  }

  @Test
  void reportsReadBackEqual() {
    job.setReused(5);
    List<JobStatus> jobs =
        List.of(completeUntil(3, 7), new JobProgress("b", "c", "d", -1, 0).status("failed", 0));
    ByteBuf bytes = Unpooled.buffer();
    new JobStatusCodec().write(jobs, new ProtobufWriter(bytes));

    assertThat(new JobStatusCodec().read(new ProtobufReader(ByteBufUtil.getBytes(bytes))))
        .isEqualTo(jobs);
  }
}
