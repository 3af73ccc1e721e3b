package io.cusinart.dashboard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.submission.jobs.JobStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class JobTableTest {
  private final JobTable table = new JobTable();

  private static JobStatus job(String id, String state, long elapsedMillis) {
    var inputs = new JobStatus.Inputs(0, 0, 1, 0);
    return new JobStatus(id, "name", "client", state, inputs, elapsedMillis, 0, -1);
  }

  private List<String> listed(long now) {
    return table.list(now).stream().map(each -> each.id() + " " + each.state()).toList();
  }

  @Test
  void aWorkerThatHasMissedReportsNeitherRemovesJobsNorRevivesThem() {
    table.listReceived(List.of(job("b", "failed", 9), job("a", "finished", 9)), 0);
    table.listReceived(List.of(job("c", "running", 1), job("a", "unknown", 5)), 0);

    assertThat(listed(0)).containsExactly("c running", "b failed", "a finished");
  }

  @Test
  void aRunningJobThatNoWorkerListsAnyLongerIsUnknownUntilItsNextReport() {
    table.listReceived(List.of(job("a", "running", 1)), 0);
    assertThat(listed(60_000)).containsExactly("a unknown");

    table.listReceived(List.of(job("a", "running", 2)), 60_000);
    assertThat(listed(60_000)).containsExactly("a running");
  }

  @Test
  void theOldestJobsAreDropped() {
    IntStream.rangeClosed(0, JobTable.MAX_JOBS)
        .forEach(id -> table.listReceived(List.of(job("" + id, "finished", 1)), 0));

    assertThat(listed(0)).hasSize(JobTable.MAX_JOBS).endsWith("1 finished");
  }
}
