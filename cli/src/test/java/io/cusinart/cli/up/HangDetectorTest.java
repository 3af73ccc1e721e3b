package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
final class HangDetectorTest {

  @ParameterizedTest
  @CsvSource({"-1, 1", "0.5, 1", "11, 1", "16, 2", "32, 4", "1000, 8"})
  void nodesOfAnOverloadedMachineGetMoreTime(double loadAverage, int factor) {
    assertThat(HangDetector.slowdown(loadAverage, 2)).isEqualTo(factor);
  }

  @ParameterizedTest
  @CsvSource({"20, false", "63, true"})
  @EnabledOnOs(OS.LINUX)
  void processThatUsesItsLastDescriptorsIsRecognized(int highest, boolean lacks) throws Exception {
    String script =
        "ulimit -n 64; for n in $(seq 3 $0); do eval \"exec $n</dev/null\"; done; echo; read";
    Process process = new ProcessBuilder("bash", "-c", script, "" + highest).start();
    try {
      assertThat(process.getInputStream().read()).isNotNegative();
      assertThat(DescriptorShortage.affects(process.pid())).isEqualTo(lacks);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
