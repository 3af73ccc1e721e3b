package io.cusinart.healing.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class KubernetesSettingsTest {

  private static URI apiServer(String setting, String host) {
    var config = ConfigFactory.parseString(setting).withFallback(ConfigFactory.defaultReference());
    return KubernetesSettings.from(
            config, Map.of("KUBERNETES_SERVICE_HOST", host, "KUBERNETES_SERVICE_PORT", "6443"))
        .apiServer();
  }

  @Test
  void apiServerDefaultsToTheAddressInThePodsEnvironment() {
    assertThat(apiServer("", "192.0.2.1")).hasToString("https://192.0.2.1:6443");
    assertThat(apiServer("", "2001:db8::1")).hasToString("https://[2001:db8::1]:6443");
    assertThat(apiServer("", "")).hasToString("https://kubernetes.default.svc");
  }

  @Test
  void configuredApiServerTakesPrecedence() {
    assertThat(
            apiServer(
                "cusinart.healing.kubernetes.api-server = \"https://api.example\"", "192.0.2.1"))
        .hasToString("https://api.example");
  }
}
