package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.settings.ClusterToml;
import io.cusinart.log.internal.client.LogServiceSettings;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The default port of the log gives way to the probes of its node. */
final class DefaultPortTest {

  private static int portBeside(String probeHost, int probePort, String toml) {
    var probes = Optional.of(new InetSocketAddress(probeHost, probePort));
    return ClusterToml.parse("cluster.toml", toml)
        .of(config -> LogServiceSettings.from(config, probes))
        .port();
  }

  @Test
  void onlyADefaultThatCollidesIsChanged() {
    assertThat(portBeside("127.0.0.1", 8080, "")).isEqualTo(8081);
    assertThat(portBeside("0.0.0.0", 8080, "")).isEqualTo(8081);
    assertThat(portBeside("127.0.0.1", 8080, "log-service.host = '0.0.0.0'")).isEqualTo(8081);

    assertThat(portBeside("127.0.0.1", 9090, "")).isEqualTo(8080);
    assertThat(portBeside("127.0.0.2", 8080, "")).isEqualTo(8080);
    assertThat(portBeside("127.0.0.1", 8080, "log-service.port = 8080")).isEqualTo(8080);
  }
}
