package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CrowdedMachineTest {

  @ParameterizedTest
  @CsvSource({
    "8, 2, '', false",
    "9, 2, '', true",
    "24, 8, '', false",
    "24, 2, -Xmx1g, true",
    "24, 2, -XX:TieredStopAtLevel=4, false"
  })
  void crowdedNodesUseOnlyTheQuickCompilerUnlessTheUserChooses(
      int nodes, int processors, String options, boolean quick) {
    assertThat(
            CrowdedMachine.arguments(nodes, processors, List.of(options))
                .contains("-XX:TieredStopAtLevel=1"))
        .isEqualTo(quick);
  }
}
