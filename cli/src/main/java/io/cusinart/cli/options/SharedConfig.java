package io.cusinart.cli.options;

import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.WrongSettingsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A settings file that several nodes on one machine can share. Immutable.
 *
 * @param file the file that each node is started with
 * @param formAfter how long the first seed asks the others before it forms a cluster
 * @param size number of workers of the complete cluster; 0 if the file does not set it
 */
public record SharedConfig(Path file, Duration formAfter, int size) {

  private static final String LOOPBACK = "127.0.0.1";

  /**
   * Checks that nodes on one machine can share this file. It may contain settings that differ
   * between nodes (name, port, seeds, data directory), because their command lines take precedence.
   *
   * @throws WrongSettingsException if a setting prevents sharing
   */
  public static SharedConfig of(Path file, ClusterToml toml) {
    NodeSettings settings = toml.alone();
    var transport = settings.kernel().transport();
    require(
        toml,
        transport.actorPort() == 0,
        "transport.actor-port",
        "must be 0, since nodes cannot share a port");
    require(
        toml,
        transport.advertisedPort() == 0,
        "transport.advertised-port",
        "must be 0, since nodes cannot share a port");
    var http = settings.kernel().health().http();
    require(
        toml,
        !http.enabled() || http.port() == 0,
        "health.http.port",
        "must be 0, since nodes cannot share a port");
    require(toml, settings.host().equals(LOOPBACK), "node.host", "must be " + LOOPBACK);
    require(toml, settings.bindHost().equals(LOOPBACK), "node.bind", "must be empty");
    require(toml, settings.worker(), "node.worker", "must be true, since no node would run tasks");
    var cluster = settings.kernel().cluster();
    return new SharedConfig(file, cluster.formAfter(), cluster.size());
  }

  private static void require(ClusterToml toml, boolean valid, String key, String why) {
    if (!valid) {
      throw toml.refusal(key, why + " under `cusinart up`; remove the setting");
    }
  }

  public List<String> arguments() {
    return List.of("--config", file.toAbsolutePath().toString());
  }
}
