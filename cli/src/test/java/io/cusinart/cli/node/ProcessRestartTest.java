package io.cusinart.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.ReferenceConf;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProcessRestartTest {

  private static Optional<String> modeIn(String toml) {
    return ClusterToml.parse("cluster.toml", toml).of(ProcessRestart::findExplicitMode);
  }

  @Test
  void theDefaultModeIsExplicitOnlyIfAUserHasWrittenIt() {
    assertThat(ProcessRestart.findExplicitMode(ReferenceConf.load("cusinart"))).isEmpty();
    assertThat(modeIn("healing.interval = '1 s'")).isEmpty();
    assertThat(modeIn("healing.mode = 'advise'")).contains("advise");
  }
}
