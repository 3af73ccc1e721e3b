package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands for programs to an embedded node, which runs none. */
@Tag("cluster")
@Tag("slow")
final class DriverClientTest {

  @Test
  void aNodeWithoutTheServiceIsRecognized() {
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    try (var node = Cusinart.start(settings);
        var client = new DriverClient(settings.kernel().transport(), Optional.empty())) {
      assertThatThrownBy(() ->
              client.send(
                  node.self().address(), DriverProtocol.HELLO, Map.of(), ByteBuffer.allocate(0)))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("cannot run programs");
    }
  }
}
