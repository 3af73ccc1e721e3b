package io.cusinart.healing.kubernetes;

import com.typesafe.config.Config;
import io.cusinart.core.settings.ReferenceConf;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The settings under {@code cusinart.healing.kubernetes}. Immutable.
 *
 * @param statefulSet name of the StatefulSet; empty if Kubernetes is not used
 * @param apiServer address of the API server
 * @param credentials directory with the files {@code token}, {@code namespace} and {@code ca.crt}
 */
public record KubernetesSettings(String statefulSet, URI apiServer, Path credentials) {

  static final String DNS_LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

  private static final String ROOT = "cusinart.healing.kubernetes";

  /** Validates the name and the address. The token never leaves this machine without TLS. */
  public KubernetesSettings {
    if (!statefulSet.isEmpty() && !statefulSet.matches(DNS_LABEL)) {
      throw new IllegalArgumentException(
          "%s.stateful-set must be at most 63 of a-z 0-9 - but is [%s]"
              .formatted(ROOT, statefulSet));
    }
    boolean secure = "https".equals(apiServer.getScheme()) && apiServer.getHost() != null;
    boolean local = "http".equals(apiServer.getScheme()) && "127.0.0.1".equals(apiServer.getHost());
    if (!secure && !local) {
      throw wrongAddress(apiServer.toString());
    }
  }

  private static IllegalArgumentException wrongAddress(String address) {
    return new IllegalArgumentException(
        "%s.api-server must be https://HOST[:PORT] or http://127.0.0.1:PORT but is [%s]"
            .formatted(ROOT, address));
  }

  /** Reads the settings from this JVM's configuration. */
  public static KubernetesSettings defaults() {
    return from(ReferenceConf.load("cusinart"));
  }

  /** Reads the settings from a configuration. */
  public static KubernetesSettings from(Config config) {
    return from(config, System.getenv());
  }

  static KubernetesSettings from(Config config, Map<String, String> environment) {
    Config own = config.getConfig(ROOT);
    String apiServer = own.getString("api-server");
    try {
      return new KubernetesSettings(
          own.getString("stateful-set"),
          new URI(apiServer.isEmpty() ? apiServerOfPod(environment) : apiServer),
          Path.of(own.getString("credentials")));
    } catch (URISyntaxException malformed) {
      throw wrongAddress(malformed.getInput());
    }
  }

  /**
   * The API server's certificate is guaranteed to be valid only for the address in the environment.
   */
  private static String apiServerOfPod(Map<String, String> environment) {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    if (host.isEmpty()) {
      return "https://kubernetes.default.svc";
    }
    return "https://%s:%s"
        .formatted(
            host.contains(":") ? "[" + host + "]" : host,
            environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
  }
}
