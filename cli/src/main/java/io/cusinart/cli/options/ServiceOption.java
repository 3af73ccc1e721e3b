package io.cusinart.cli.options;

import io.cusinart.core.plugins.PluginCatalog;
import io.cusinart.core.services.PluginOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --service NAME}: the services that nodes start. */
public final class ServiceOption {

  @Option(
      names = "--service",
      paramLabel = "NAME",
      description =
          "A service to run, such as kvs, log, files, chat, dashboard, or a plugin in --lib; may be repeated. Adds to"
              + " node.services.")
  private List<String> names = new ArrayList<>();

  /** Returns the services that this option and the configuration enable. */
  public List<String> enabled(ConfigOption config) {
    return PluginCatalog.enabledBy(PluginOptions.DEFAULT.withServices(names), config.values());
  }

  /**
   * Returns the options for plugins, after validating the names and settings of all that may start.
   * The jars of {@code --lib} must have been loaded.
   *
   * @throws IllegalArgumentException if a service does not exist or a setting is invalid
   */
  public PluginOptions check(ConfigOption config) {
    PluginOptions options =
        PluginOptions.DEFAULT
            .withMode(PluginOptions.Mode.PROCESS)
            .withConfig(config.values())
            .withServices(names);
    PluginCatalog.discoverForValidation(options, Thread.currentThread().getContextClassLoader())
        .mayStart(enabled(config))
        .forEach(config::check);
    return options;
  }
}
