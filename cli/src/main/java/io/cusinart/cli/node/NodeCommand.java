package io.cusinart.cli.node;

import io.cusinart.cli.up.SupervisorClient;
import io.cusinart.core.membership.DebuggedMembers;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.healing.HealingPlugin;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.kubernetes.KubernetesProvisioner;
import io.cusinart.healing.kubernetes.KubernetesSettings;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs one node in this process until SIGTERM, or until the cluster removes it. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description =
        "Runs one node. On SIGTERM it completes its running tasks, hands back waiting ones and"
            + " leaves.")
public final class NodeCommand implements Callable<Integer> {

  @Option(
      names = "--name",
      required = true,
      description = "Name of the node, unique in the cluster.")
  private String name = "";

  @Option(
      names = "--port",
      description = "Port to listen on. Default: the configured port, or a free one.")
  private @Nullable Integer port;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for durable state, changed settings and the console's socket; only for this"
              + " node.")
  private @Nullable Path data;

  @Option(
      names = "--supervisor",
      hidden = true,
      description = "The --dir of the `up` that has started this node.")
  private @Nullable Path supervisor;

  @Mixin private NodeOptions options = new NodeOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    options.load();
    NodeSettings settings = settings();
    Optional<NodeProcess.OwnPlugin> healing =
        openProvisioner(options.config().healing().kubernetes())
            // Self-healing would restart a node that a debugger has suspended.
            .filter(_ -> settings.worker() && !Boolean.getBoolean(DebuggedMembers.PROPERTY))
            .map(HealingPlugin::new)
            .map(plugin -> new NodeProcess.OwnPlugin(plugin, plugin::close));
    NodeProcess process = options.start(settings, healing, spec.commandLine());
    process
        .node()
        .probes()
        .ifPresent(endpoint ->
            spec.commandLine()
                .getOut()
                .printf(
                    Locale.ROOT,
                    "node %s answers probes at http://%s:%d/ready%n",
                    name,
                    endpoint.getAddress().getHostAddress(),
                    endpoint.getPort()));
    return process.awaitEnd();
  }

  /** Returns the node's provisioner, which lasts as long as its process; empty if it has none. */
  private Optional<NodeProvisioner> openProvisioner(KubernetesSettings kubernetes) {
    if (supervisor != null) {
      return Optional.of(new SupervisorClient(supervisor));
    }
    return kubernetes.statefulSet().isEmpty()
        ? Optional.empty()
        : Optional.of(new KubernetesProvisioner(kubernetes));
  }

  private NodeSettings settings() {
    NodeSettings settings = options.settings(name);
    if (port != null) {
      settings = settings.withPort(port);
    }
    return data == null ? settings : settings.withData(data.toString());
  }
}
