package io.cusinart.testkit.junit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of nodes in the JVM of the test, named local-1, local-2 and so on; see {@link
 * ClusterExtension#local}. A node leaves the cluster in an orderly way when its {@link
 * Cusinart#close} is called, and cannot be restarted.
 *
 * <p>Three nodes start in about a second once the JVM has loaded their classes, and close in less.
 */
public final class LocalClusterExtension extends ClusterExtension {

  private final int count;
  private final Map<String, String> overrides;
  private volatile @Nullable LocalCluster cluster;

  LocalClusterExtension(int count, Map<String, String> overrides) {
    this.count = count;
    this.overrides = Map.copyOf(overrides);
  }

  /**
   * Returns a cluster whose nodes have this setting, such as {@code
   * cusinart.serialization.max-depth}.
   */
  public LocalClusterExtension withSetting(String key, String value) {
    var more = new HashMap<>(overrides);
    more.put(key, value);
    return new LocalClusterExtension(count, more);
  }

  /** Returns the nodes ordered by name, including closed ones. */
  public List<Cusinart> nodes() {
    return running().nodes();
  }

  private LocalCluster running() {
    LocalCluster now = cluster;
    if (now == null) {
      throw new IllegalStateException("the cluster is not running; use it only within a test");
    }
    return now;
  }

  @Override
  void start(ClusterTrace newTrace) {
    // Services read their settings from the configuration of the plugins.
    Config config = ConfigFactory.parseMap(overrides).withFallback(ReferenceConf.load("cusinart"));
    PluginOptions plugins = PluginOptions.DEFAULT.withConfig(config);
    cluster = LocalCluster.start(count, settings(), Extensions.NONE.withPlugins(plugins));
    newTrace.event(String.format(Locale.ROOT, "%d nodes have started in this JVM", count));
  }

  @Override
  void stop() {
    LocalCluster now = cluster;
    cluster = null;
    if (now != null) {
      now.close();
    }
  }

  @Override
  ExecutionEngine runningEngine() {
    return running().engine();
  }

  @Override
  boolean isMember() {
    return true;
  }

  @Override
  Map<String, NodeDirectory> views() {
    var views = new TreeMap<String, NodeDirectory>();
    nodes().stream()
        .filter(each -> !each.closed())
        .forEach(each -> views.put(each.self().id().value(), each.nodes()));
    return views;
  }

  @Override
  Map<String, String> addresses() {
    var addresses = new TreeMap<String, String>();
    nodes().stream()
        .filter(each -> !each.closed())
        .forEach(each -> addresses.put(each.self().id().value(), each.self().address()));
    return addresses;
  }

  @Override
  NodeSettings settings() {
    return NodeSettings.from(ConfigFactory.parseMap(overrides).withFallback(ConfigFactory.load()));
  }
}
