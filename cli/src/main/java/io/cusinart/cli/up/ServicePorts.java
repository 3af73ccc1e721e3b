package io.cusinart.cli.up;

import com.typesafe.config.Config;
import io.cusinart.core.plugins.PluginCatalog;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.ProcessFailure;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Adds a port for each service to the commands of nodes. If the settings file has a port, the nodes
 * get consecutive ports from there. Otherwise each gets a free port, which the file {@code ports}
 * keeps for later starts. Used only on the supervisor's loop.
 */
public final class ServicePorts implements NodeCommandFactory {

  // Below the ports of nodes and of outgoing connections.
  private static final int FIRST = 10_000;
  private static final int LAST = 19_999;
  private static final int ATTEMPTS = 1_000;

  private final NodeCommandFactory direct;
  private final PortsFile file;
  private final List<String> services;
  private final Config config;
  private final Consumer<String> out;

  private boolean loaded;

  /**
   * Creates commands that add ports to the given ones.
   *
   * @param config the settings of the nodes
   * @param out receives notices for the user
   */
  public ServicePorts(
      NodeCommandFactory direct,
      Path directory,
      List<String> services,
      Config config,
      Consumer<String> out) {
    this.direct = direct;
    this.file = new PortsFile(directory, out);
    this.services = List.copyOf(services);
    this.config = config;
    this.out = out;
  }

  @Override
  public JavaCommand command(NodeSpec spec) {
    if (!loaded) {
      pointOutDisabledServices();
      loaded = true;
    }
    return direct
        .command(spec)
        .plusJvmArgs(
            services.stream()
                .flatMap(service -> PluginCatalog.portSettings(service, config).stream())
                .map(key -> "-D" + key + "=" + portOf(spec, key))
                .toList());
  }

  private void pointOutDisabledServices() {
    file.serviceSettings().stream()
        .map(key -> key.replaceFirst("cusinart\\.([^.]*).*", "$1"))
        .map(section -> PluginCatalog.serviceOf(section, services))
        .distinct()
        .filter(service -> !services.contains(service))
        .forEach(service ->
            out.accept(
                "the service %s has run here before, but is not enabled; add --service %s to start it"
                    .formatted(service, service)));
  }

  private int portOf(NodeSpec spec, String key) {
    boolean isDefault = ReferenceConf.isDefault(config, key);
    if (!isDefault && config.getInt(key) != 0) {
      return config.getInt(key) + Integer.parseInt(spec.name().substring("node-".length())) - 1;
    }
    return file.portOf(spec.name(), key, ServicePorts::pick);
  }

  private static int pick(Collection<Integer> taken) {
    return ThreadLocalRandom.current()
        .ints(ATTEMPTS, FIRST, LAST + 1)
        .filter(port -> !taken.contains(port) && PortsFile.isFree(port))
        .findFirst()
        .orElseThrow(() ->
            new ProcessFailure(
                "found no free port from %d to %d; stop processes that listen there"
                    .formatted(FIRST, LAST)));
  }
}
