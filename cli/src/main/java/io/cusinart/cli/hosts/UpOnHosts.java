package io.cusinart.cli.hosts;

import io.cusinart.api.NodeState;
import io.cusinart.cli.options.ConfigOption;
import io.cusinart.cli.options.LibOption;
import io.cusinart.cli.options.ServiceOption;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.internal.client.ClusterFinder;
import io.cusinart.core.internal.client.ClusterProfile;
import io.cusinart.core.internal.plugins.PluginCatalog;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.ClusterToml;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The command {@code up --hosts}: starts, extends or upgrades the cluster of the user's profile.
 *
 * @param hosts the values of {@code --hosts}
 * @param jvm the arguments of the nodes' JVMs
 */
public record UpOnHosts(
    List<String> hosts,
    List<String> jvm,
    ServiceOption services,
    ConfigOption config,
    LibOption lib) {

  /** Runs the command and returns its exit status. The nodes keep running. */
  public int run(CommandSpec command) throws InterruptedException {
    List<SshHost> listed = hosts.stream().map(SshHost::parse).toList();
    if (listed.isEmpty()) {
      throw new IllegalArgumentException("--hosts must name at least one host");
    }
    try (var store = ProfileStore.open(ClusterProfile.directoryOfUser())) {
      converge(store, listed, command);
      return ExitStatus.DONE;
    } catch (HostFailureException failed) {
      return failed.report(command);
    }
  }

  private void converge(ProfileStore store, List<SshHost> listed, CommandSpec command)
      throws InterruptedException {
    Consumer<String> out = command.commandLine().getOut()::println;
    HostInventory before =
        store
            .inventory()
            .orElseGet(() -> HostInventory.create(System.getProperty("user.name", ""), listed));
    List<SshHost> wanted = before.mergedWith(listed);
    HostedOptions options = before.options().withJvm(jvm).withLibraries(pathsOf(lib));
    List<Path> libraries = load(options.libraries());
    var settings =
        new HostedSettings(withSettings(options, command.findOption("--config").getValue()));
    Release release = Release.ofThisProcess(libraries);
    var shell =
        new HostShell(store.name(), release.launcher(), before.hosts(), new ProgressReporter(out));
    var survey = new HostSurvey(shell, settings);

    out.accept("checking " + namesOf(wanted));
    List<SshHost> all =
        survey.check(
            wanted,
            release.id(),
            new HostRequirements(settings.ports(), release.bytes(), store.authorityDigest()));
    int known = before.hosts().isEmpty() ? all.size() : before.hosts().size();
    HostInventory inventory = before.with(all.subList(0, known), settings.options());
    requireCompatible(before, inventory, survey);
    Status status =
        new Rollout(store, shell, survey, settings, release, out)
            .run(
                before.hosts().isEmpty() ? inventory.withSize(known) : inventory,
                all.subList(known, all.size()));

    settings.describeServices().forEach(out);
    summarize(store, all, survey, status, out);
  }

  private static void summarize(
      ProfileStore store,
      List<SshHost> all,
      HostSurvey survey,
      Status status,
      Consumer<String> out) {
    List<SshHost> manual =
        all.stream().filter(host -> !survey.factsOf(host).has("systemd")).toList();
    if (!manual.isEmpty()) {
      out.accept(
          "after a reboot of %s, repeat this command; systemd starts the nodes of users with `loginctl enable-linger`"
              .formatted(namesOf(manual)));
    }
    if (ClusterFinder.ofUser().findProfile().isEmpty()) {
      out.accept(
          "commands in this directory use the `up` that runs here, unless %s is %s"
              .formatted(ClusterProfile.VARIABLE, store.name()));
    }
    long up =
        status.nodes().stream()
            .map(NodeLine::node)
            .filter(node -> node.worker() && node.state() == NodeState.UP)
            .count();
    out.accept(
        "%s %s up; the profile and the authority are in %s"
            .formatted(up, up == 1 ? "node is" : "nodes are", store.directory()));
  }

  private static List<String> pathsOf(LibOption option) {
    return option.arguments().stream().filter(word -> !word.equals("--lib")).toList();
  }

  /** Loads the user's jars, whose plugins check their settings, and returns all that they need. */
  private static List<Path> load(List<String> libraries) {
    LibOption all =
        CommandLine.populateCommand(
            new LibOption(), libraries.stream().map(jar -> "--lib=" + jar).toArray(String[]::new));
    all.useCopies(Optional.empty());
    all.load();
    return pathsOf(all).stream().map(Path::of).toList();
  }

  private HostedOptions withSettings(HostedOptions options, @Nullable Path file) {
    HostedOptions configured = options;
    if (file != null) {
      ClusterToml toml = SettingsFile.read(file);
      configured =
          options
              .withSettings(HostedSettings.valuesOf(toml))
              .plusServices(toml.of(all -> PluginCatalog.enabledBy(PluginOptions.DEFAULT, all)));
    }
    var _ = services.check(config);
    return configured.plusServices(services.enabled(config));
  }

  /** Refuses the changes that a cluster cannot make one node at a time. */
  private static void requireCompatible(
      HostInventory before, HostInventory after, HostSurvey survey) {
    if (before.hosts().isEmpty()) {
      return;
    }
    var old = new HostedSettings(before.options());
    var changed = new HostedSettings(after.options());
    if (!old.clusterName().equals(changed.clusterName())) {
      throw new IllegalArgumentException(
          "cluster.name must stay [%s], which the nodes' data belongs to, but is [%s]"
              .formatted(old.clusterName(), changed.clusterName()));
    }
    for (SshHost host : before.hosts()) {
      SshHost updated = after.find(host.name()).orElseThrow();
      String from = host.endpoint(old.nodePort());
      String to = updated.endpoint(changed.nodePort());
      if (!from.equals(to) && survey.factsOf(host).has("running")) {
        throw new HostFailureException(
            host, "runs at %s; run `cusinart down` before you move it to %s".formatted(from, to));
      }
      if (!host.ssh().equals(updated.ssh()) && !survey.factsOf(host).has("certificate")) {
        throw new HostFailureException(
            host,
            "its node was installed as %s, but %s does not have it"
                .formatted(host.ssh(), updated.ssh()));
      }
    }
  }

  private static String namesOf(List<SshHost> hosts) {
    return hosts.stream().map(SshHost::name).collect(Collectors.joining(", "));
  }
}
