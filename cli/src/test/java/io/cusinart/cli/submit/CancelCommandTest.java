package io.cusinart.cli.submit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.ProgramStatus;
import org.junit.jupiter.api.Test;

/** The conclusions that {@code cancel} draws from the replies of workers of any release. */
final class CancelCommandTest {

  private static ProgramStatus lost(String detail) {
    return new ProgramStatus("App-1@ada", "me", "lost", -1, 0, 0, detail, null);
  }

  @Test
  void aLostProgramHasEndedOnlyIfItsOwnWorkerSaysSo() {
    ProgramStatus absent = lost("its worker has died, or is cut off from the cluster");

    assertThat(CancelCommand.confirmedState(lost("its worker has died"))).isEqualTo("lost");
    assertThatThrownBy(() -> CancelCommand.confirmedState(absent))
        .isInstanceOf(RuntimeFailure.Indeterminate.class)
        .hasMessageContainingAll("App-1@ada may still run", "repeat the command");
  }
}
