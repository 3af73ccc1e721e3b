package io.cusinart.core.services;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The choice of the plugins that a node starts. Immutable.
 *
 * @param services names of plugins to start, in addition to {@code cusinart.node.services}
 * @param plugins plugins to start, which replace those of the same name on the class path
 * @param config the configuration that plugins read; by default that of the JVM
 * @param mode the handling of the other plugins on the class path
 */
public record PluginOptions(
    List<String> services, List<NodePlugin> plugins, Optional<Config> config, Mode mode) {

  /** The options of a node that a program has started without naming any service. */
  public static final PluginOptions DEFAULT =
      new PluginOptions(List.of(), List.of(), Optional.empty(), Mode.EMBEDDED);

  /** The kind of node, which decides on the plugins that are not enabled by name. */
  public enum Mode {
    /** Starts only plugins that {@linkplain NodePlugin#startsOnDemand start on demand}. */
    EMBEDDED,
    /** Starts any plugin on demand and gives it free ports, as {@code Cusinart.local} does. */
    LOCAL,
    /** Also starts all plugins without a name, as {@code cusinart node} does. */
    PROCESS
  }

  /** Copies the lists. */
  public PluginOptions {
    services = List.copyOf(services);
    plugins = List.copyOf(plugins);
  }

  /** Returns a copy that also starts the plugins of these names. */
  public PluginOptions withServices(List<String> names) {
    return new PluginOptions(
        Stream.concat(services.stream(), names.stream()).toList(), plugins, config, mode);
  }

  /** Returns a copy that also starts this plugin. */
  public PluginOptions withPlugin(NodePlugin plugin) {
    return new PluginOptions(
        services, Stream.concat(plugins.stream(), Stream.of(plugin)).toList(), config, mode);
  }

  /** Returns a copy with this configuration, which must include the defaults. */
  public PluginOptions withConfig(Config newConfig) {
    return new PluginOptions(services, plugins, Optional.of(newConfig), mode);
  }

  /** Returns a copy with this mode. */
  public PluginOptions withMode(Mode newMode) {
    return new PluginOptions(services, plugins, config, newMode);
  }
}
