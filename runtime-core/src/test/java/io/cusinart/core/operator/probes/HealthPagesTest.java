package io.cusinart.core.operator.probes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class HealthPagesTest {

  private static Optional<HealthPages.Page> liveWith(String failingCheck) {
    return HealthPages.of("GET", "/live", List.of(HealthIssue.blocks(failingCheck, "the reason")));
  }

  @Test
  void liveFailsOnlyForAFatalIssue() {
    assertThat(liveWith("member")).contains(new HealthPages.Page(200, "live\n"));
    assertThat(liveWith(HealthServer.FATAL_CHECK))
        .contains(new HealthPages.Page(503, "the reason\n"));
  }
}
