package io.cusinart.benchmarks.cluster;

import com.typesafe.config.ConfigFactory;
import io.cusinart.benchmarks.measure.Column;
import io.cusinart.core.settings.NodeSettings;
import java.util.Map;
import java.util.TreeMap;

/** The configuration of the nodes of a measured cluster. Stateless. */
public final class ClusterConfig {

  private ClusterConfig() {}

  /** Returns the configuration for a column: the defaults, except for the route of the tasks. */
  public static Map<String, String> of(Column subject) {
    return new TreeMap<>(
        Map.of(
            "cusinart.cluster.name",
            "bench",
            "cusinart.transport.enabled",
            subject == Column.ARTERY ? "off" : "on"));
  }

  /** Returns the settings of a node in this JVM. */
  public static NodeSettings settings(Map<String, String> config) {
    return NodeSettings.from(ConfigFactory.parseMap(config).withFallback(ConfigFactory.load()));
  }
}
