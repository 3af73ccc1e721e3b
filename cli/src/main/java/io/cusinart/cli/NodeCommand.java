package io.cusinart.cli;

import io.cusinart.core.settings.NodeSettings;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.SelfHealingCluster;
import io.cusinart.testkit.process.ParentWatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
final class NodeCommand implements Callable<Integer> {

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
      names = "--seed",
      paramLabel = "HOST:PORT",
      description =
          "Address of a member to join; may be repeated. Without it, a new cluster is formed.")
  private List<String> seeds = new ArrayList<>();

  @Option(names = "--role", description = "A label that tasks can select; may be repeated.")
  private List<String> roles = new ArrayList<>();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Directory for durable state, changed settings and the console's socket; only for this"
              + " node.")
  private @Nullable Path data;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "Port for probes (GET /live, /ready) and /metrics on the loopback interface; 0 picks a free one.")
  private @Nullable Integer httpPort;

  @Option(
      names = "--supervisor",
      hidden = true,
      description = "The --dir of the `up` that has started this node.")
  private @Nullable Path supervisor;

  @Mixin private ConfigOption config = new ConfigOption();

  @Mixin private TlsOption tls = new TlsOption();

  @Mixin private LibOption lib = new LibOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    ParentWatch.exitWithParent();
    lib.load();
    NodeSettings settings = settings();
    HealingConfig healing = config.healing();
    Optional<NodeProvisioner> provisioner = healing.openProvisioner(supervisor);
    NodeProcess process = NodeProcess.start(settings, config.state(), spec.commandLine());
    provisioner
        .filter(_ -> settings.worker())
        .ifPresent(each ->
            process.closeOnExit(
                SelfHealingCluster.start(process.node(), each, healing.healing())::close));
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

  /** Returns the settings of the node. Options take precedence over the configuration file. */
  private NodeSettings settings() {
    NodeSettings settings = config.settings().withName(name);
    if (port != null) {
      settings = settings.withPort(port);
    }
    if (!seeds.isEmpty()) {
      settings = settings.withSeeds(seeds);
    }
    if (!roles.isEmpty()) {
      settings = settings.withLabels(new HashSet<>(roles));
    }
    if (data != null) {
      settings = settings.withData(data.toString());
    }
    if (httpPort != null) {
      settings = settings.withHttpPort(httpPort);
    }
    return tls.applyTo(settings);
  }
}
