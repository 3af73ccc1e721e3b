package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The state of programs whose worker leaves the cluster, and may return. */
final class ProgramRegistryTest {

  private static final Duration RETENTION = Duration.ofHours(1);
  private static final long ABSENCE = ProgramRegistry.ABSENCE.toMillis();
  private static final PeerId ADA = new PeerId(new NodeId("ada"), 1);
  private static final PeerId ADA_AGAIN = new PeerId(new NodeId("ada"), 2);
  private static final ProgramStatus RUNNING =
      ProgramStatus.started(ProgramName.parse("App-1@ada"), "me", 0);

  private final ProgramRegistry registry = new ProgramRegistry();

  private List<String> statesAt(long millis, PeerId... members) {
    registry.onMembers(List.of(members), millis, RETENTION);
    return registry.list().stream().map(each -> each.status().state()).toList();
  }

  @Test
  void theProgramsOfAnAbsentWorkerAreLostUntilItReportsThemAgain() {
    registry.onReport(ADA, 5, List.of(RUNNING, RUNNING.exited(0, 1)));

    assertThat(statesAt(1_000)).containsExactly("running", "finished");
    assertThat(statesAt(1_000 + ABSENCE, ADA_AGAIN)).containsExactly("lost", "finished");
    registry.onReport(ADA_AGAIN, 1, List.of(RUNNING));
    assertThat(statesAt(10 * ABSENCE, ADA_AGAIN)).containsExactly("running");
  }

  @Test
  void theCancellationOfAProgramOnAnAbsentWorkerIsNotConfirmed() {
    registry.onReport(ADA, 1, List.of(RUNNING));
    assertThat(statesAt(0)).containsExactly("running");
    assertThat(statesAt(ABSENCE)).containsExactly("lost");
    ProgramRegistry.Reported lost = registry.list().getFirst();
    var request = DriverProtocol.Request.of(ProgramName.parse(RUNNING.name()), 0);

    assertThat(lost.status().detail()).contains("may still run");
    assertThatThrownBy(() -> DriverCommands.replyForAbsentWorker("cancel", request, lost))
        .isInstanceOf(RuntimeFailure.Unavailable.class);
  }

  @Test
  void aLateReportIsIgnored() {
    registry.onReport(ADA, 2, List.of(RUNNING.exited(3, 1)));
    registry.onReport(ADA, 1, List.of(RUNNING));

    assertThat(statesAt(0, ADA)).containsExactly("failed");
  }

  @Test
  void anAbsentWorkerIsForgottenAfterTheRetention() {
    registry.onReport(ADA, 1, List.of(RUNNING));

    assertThat(statesAt(0)).hasSize(1);
    assertThat(statesAt(RETENTION.toMillis() + 1)).isEmpty();
  }
}
