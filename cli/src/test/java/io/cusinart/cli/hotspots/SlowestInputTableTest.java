package io.cusinart.cli.hotspots;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.operator.history.InputTime;
import io.cusinart.core.operator.history.RunTimes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SlowestInputTableTest {

  @Test
  void theInputsOfAllWorkersAreMergedAndComparedWithTheMeanOfTheirJobs() {
    var first =
        new RunTimes(
            List.of(
                new InputTime("t-1-18", "100 %s", "input 17", 4_000_000),
                new InputTime("t-1-900", "Single", "", 250)),
            List.of(new RunTimes.Total("100 %s", 600, 4_500_000)));
    var second =
        new RunTimes(
            List.of(
                new InputTime("t-1-18", "100 %s", "input 17", 3_000_000),
                new InputTime("t-1-3", "100 %s", "input 2", 12_300)),
            List.of(new RunTimes.Total("100 %s", 400, 3_500_000)));

    assertThat(new SlowestInputTable(Map.of("a", first, "node-2", second)).lines())
        .containsExactly(
            "slowest inputs:",
            "     TIME   JOB MEAN  INPUT     NODE    TASK     JOB",
            "    4.0 s     8.0 ms  input 17  a       t-1-18   100 %s",
            "  12.3 ms     8.0 ms  input 2   node-2  t-1-3    100 %s",
            " 0.250 ms          -  -         a       t-1-900  Single");
  }

  @Test
  void aProgramWithoutTasksHasNoTable() {
    var none = new RunTimes(List.of(), List.of());

    assertThat(new SlowestInputTable(Map.of("a", none)).lines()).isEmpty();
  }
}
