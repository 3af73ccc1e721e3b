package io.cusinart.benchmarks.cluster;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.settings.NodeSettings;
import java.util.Map;
import java.util.TreeMap;

/** The configuration of the nodes of a measured cluster. Stateless. */
public final class ClusterConfig {

  private ClusterConfig() {}

  /** Returns a modifiable configuration that only names the cluster. */
  public static Map<String, String> defaults() {
    return new TreeMap<>(Map.of("cusinart.cluster.name", "bench"));
  }

  /** Returns the settings of a node in this JVM. */
  public static NodeSettings settings(Map<String, String> config) {
    return NodeSettings.from(ConfigFactory.parseMap(config).withFallback(ConfigFactory.load()));
  }
}
