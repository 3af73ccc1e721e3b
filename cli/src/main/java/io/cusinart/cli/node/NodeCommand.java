package io.cusinart.cli.node;

import io.cusinart.cli.ca.InvitedNode;
import io.cusinart.cli.up.SupervisorClient;
import io.cusinart.core.membership.DebuggedMembers;
import io.cusinart.core.membership.seeds.ReplicaSettings;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.healing.HealingPlugin;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.kubernetes.KubernetesProvisioner;
import io.cusinart.healing.kubernetes.KubernetesSettings;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs one node in this process until SIGTERM, or until the cluster removes it. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description =
        "Runs one node. On SIGTERM it completes its running tasks, hands back waiting ones and"
            + " leaves.")
public final class NodeCommand implements Callable<Integer> {

  private static final String INVITED_DATA = "cusinart-node";

  @Option(
      names = "--name",
      description = "Name of the node, unique in the cluster. Required, unless it was invited.")
  private @Nullable String name;

  @Option(
      names = "--join",
      paramLabel = "FILE",
      description =
          "A file of `cusinart invite`, which is stored in --data (default: "
              + INVITED_DATA
              + "). Later starts need only that --data.")
  private @Nullable Path invitation;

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
    Optional<InvitedNode> invited = findInvitedNode();
    NodeSettings settings = ReplicaSettings.complete(settings(invited));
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
                    settings.name(),
                    endpoint.getAddress().getHostAddress(),
                    endpoint.getPort()));
    if (invited.isPresent()) {
      printNextSteps(settings, process.node().services().membership().now());
    }
    return process.awaitEnd();
  }

  private Optional<InvitedNode> findInvitedNode() {
    if (invitation == null) {
      return Optional.ofNullable(data).flatMap(InvitedNode::in);
    }
    Path directory = data == null ? Path.of(INVITED_DATA) : data;
    return Optional.of(InvitedNode.join(invitation, directory, Instant.now()));
  }

  private void printNextSteps(NodeSettings settings, MembershipView view) {
    PrintWriter out = spec.commandLine().getOut();
    if (invitation != null && Files.isRegularFile(invitation)) {
      out.printf(
          "node %s has stored its invitation; delete %s, and restart it with `cusinart node --data %s`%n",
          settings.name(), invitation, ShellWords.quote(settings.kernel().data().directory()));
    }
    int workers = view.others().size() + 1;
    if (view.expectedWorkers() > 0 && workers > view.expectedWorkers()) {
      out.printf(
          Locale.ROOT,
          "cluster.size is %d; if this node is to stay, run `cusinart ctl --all-nodes set Membership::Size %d`%n",
          view.expectedWorkers(),
          workers);
    }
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

  private NodeSettings namedSettings() {
    if (name == null) {
      throw new ParameterException(
          spec.commandLine(), "Missing required option: '--name=<name>' (or '--join=FILE')");
    }
    return options.settings(name);
  }

  private NodeSettings invitedSettings(InvitedNode invited) {
    if (name != null && !name.equals(invited.name())) {
      throw new IllegalArgumentException(
          "--name is %s, but the node was invited as %s; omit --name"
              .formatted(name, invited.name()));
    }
    options.config().setDefaultFile(invited.settingsFile());
    return options.applyTo(invited.applyTo(options.config().settings()));
  }

  private NodeSettings settings(Optional<InvitedNode> invited) {
    NodeSettings settings = invited.map(this::invitedSettings).orElseGet(this::namedSettings);
    if (port != null) {
      settings = settings.withPort(port);
    }
    return data == null ? settings : settings.withData(data.toString());
  }
}
