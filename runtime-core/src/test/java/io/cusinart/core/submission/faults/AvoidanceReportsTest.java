package io.cusinart.core.submission.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.HealthIssue;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AvoidanceReportsTest {

  private static final long LIFETIME = AvoidanceReports.LIFETIME.toNanos();
  private static final AvoidanceReason FAILING =
      new AvoidanceReason("a", "Read", AvoidanceReason.FAILS, "java.io.IOException");
  private static final AvoidanceReason HANGING =
      new AvoidanceReason("b", "two\nlines", AvoidanceReason.HANGS, "");

  private final AvoidanceReports reports = new AvoidanceReports();

  @Test
  void aReportIsAWarningUntilItIsNoLongerRepeated() {
    reports.update(1, List.of(FAILING), 0);
    reports.update(2, List.of(HANGING), 0);
    reports.update(2, List.of(HANGING), LIFETIME);

    assertThat(reports.findIssue(LIFETIME))
        .contains(
            HealthIssue.warns(
                "avoided",
                "[Read] fails here with java.io.IOException, so a prefers other workers (1 more in `status --json`); see `cusinart replay`"));
    assertThat(reports.findIssue(LIFETIME + 1).map(HealthIssue::text))
        .contains("[two lines] hangs here, so b prefers other workers; see `cusinart stack`");
    assertThat(reports.findIssue(2 * LIFETIME + 1)).isEmpty();
  }

  @Test
  void reportsBeyondTheLimitsAreDroppedUntilOthersExpire() {
    for (int submitter = 0; submitter < 100; submitter++) {
      reports.update(submitter, Collections.nCopies(100, FAILING), 0);
    }
    assertThat(reports.list(0))
        .hasSize(AvoidanceReports.MAX_SUBMITTERS * AvoidanceReports.MAX_COMPUTATIONS);

    reports.update(99, List.of(HANGING), LIFETIME + 1);
    assertThat(reports.list(LIFETIME + 1)).containsExactly(HANGING);
  }
}
