package io.cusinart.process.network;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ProcessNetworkTest {

  @Test
  void faultThatWouldHaveNoEffectIsRefused() {
    try (var network = new ProcessNetwork(false, _ -> true)) {
      assertThatThrownBy(() -> network.cut("a", "b")).hasMessageContaining("/proc");
      assertThatThrownBy(() -> network.cutOneWay("a", "b")).hasMessageContaining("/proc");
      assertThatThrownBy(() -> network.slow("a", "b", Duration.ofSeconds(1)))
          .hasMessageContaining("/proc");
    }
  }
}
