package io.cusinart.benchmarks.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.harness.TurnClient;
import io.cusinart.process.JavaCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
@Timeout(300)
final class DriverTurnsIT {

  /** Has as many stages as its argument says, and does not connect if that is not a number. */
  public static final class StagedDriver {
    private StagedDriver() {}

    public static void main(String[] args) {
      int stages = Integer.parseInt(args[0]);
      var turns = TurnClient.connect();
      for (int i = 0; i < stages; i++) {
        turns.awaitNextStage();
      }
    }
  }

  private static List<Integer> stagesOf(String argument) {
    try (var jvms = new BenchJvms("turns");
        var turns = new DriverTurns(Duration.ofMinutes(2))) {
      turns.awaitReady(
          jvms.start(
              JavaCommand.of(StagedDriver.class).plusJvmArgs(turns.jvmArg()).withArgs(argument)));
      var stages = new ArrayList<Integer>();
      while (turns.stage().isPresent()) {
        stages.add(turns.stage().orElseThrow());
        turns.takeTurn();
      }
      return stages;
    }
  }

  @Test
  void aDriverTakesTurnsUntilItExits() {
    assertThat(stagesOf("3")).containsExactly(1, 2, 3);
  }

  @Test
  void aDriverThatFailsAtItsStartHasNoTurn() {
    assertThat(stagesOf("none")).isEmpty();
  }
}
