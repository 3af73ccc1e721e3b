package io.cusinart.cli.hosts;

import io.cusinart.childjvms.driver.DriverSettings;
import io.cusinart.childjvms.isolation.IsolationSettings;
import io.cusinart.cli.options.ConfigOption;
import io.cusinart.cli.options.LibOption;
import io.cusinart.cli.options.ServiceOption;
import io.cusinart.cli.submit.SourceLibrary;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.plugins.PluginCatalog;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.ClusterToml;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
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

  /** Runs the command without {@link HostOptions}, and returns its exit status. */
  public int run(CommandSpec command) throws InterruptedException {
    return run(command, new HostOptions());
  }

  /** Runs the command and returns its exit status. The nodes keep running. */
  public int run(CommandSpec command, HostOptions options) throws InterruptedException {
    List<SshHost> listed = hosts.stream().map(SshHost::parse).toList();
    if (listed.isEmpty()) {
      throw new IllegalArgumentException("--hosts must name at least one host");
    }
    HostPaths given = options.pathsOf(command);
    var progress = new ProgressReporter(command.commandLine().getOut()::println);
    try (var store = ProfileStore.open(ClusterProfile.directoryOfUser());
        var shell = new HostShell(store.name(), progress)) {
      HostInventory empty = HostInventory.create(System.getProperty("user.name", ""), listed);
      HostInventory before =
          options.replacesAuthority()
              ? new AuthorityReplacement(store, shell, given.directory())
                  .prepare(empty, listed, !pathsOf(lib).isEmpty())
              : store.inventory().orElse(empty);
      converge(store, shell, before, listed, given, command);
      return ExitStatus.DONE;
    } catch (HostFailureException failed) {
      return failed.report(command);
    }
  }

  private void converge(
      ProfileStore store,
      HostShell plainShell,
      HostInventory before,
      List<SshHost> listed,
      HostPaths given,
      CommandSpec command)
      throws InterruptedException {
    Consumer<String> out = command.commandLine().getOut()::println;
    List<SshHost> wanted = before.mergedWith(listed);
    HostedOptions options =
        before.options().withJvm(jvm).withLibraries(pathsOf(lib)).withPaths(given);
    List<Path> libraries = load(options.libraries(), command);
    var settings =
        new HostedSettings(withSettings(options, command.findOption("--config").getValue()));
    Release release = Release.ofThisProcess(libraries);
    var progress = new ProgressReporter(out);
    JavaCache cache = JavaCache.ofUser(progress);
    JavaPolicy java = cache.policyOf(given, options.paths().javaArchive());
    HostShell shell = plainShell.withLauncher(release.launcher());
    var survey =
        new HostSurvey(shell, settings, before, given.directory().isEmpty() ? List.of() : listed);

    out.accept("checking " + SshHost.namesOf(wanted));
    String authority = store.authorityDigest();
    List<SshHost> all =
        survey.check(wanted, requirementsOf(settings, release, java, authority, before));
    java.requireNamedJava(survey.reached(all).stream().map(survey::factsOf).toList());
    HostInventory inventory = before.updatedWith(all, survey::isAbsent, settings.options());
    requireCompatible(before, inventory, survey);
    var report = new RolloutReport(survey, out);
    report.printSurvey(before, all);

    var installer = new HostInstaller(shell, survey, release, java, cache, out);
    Rollout.Result result =
        new Rollout(store, shell, survey, settings, installer, out)
            .run(
                inventory,
                survey.reached(all).stream().filter(host -> !inventory.isMember(host)).toList());

    settings.describeServices().forEach(out);
    if (!before.retired().isEmpty() && !authority.equals(store.authorityDigest())) {
      report.printNewAuthority(result.inventory());
    }
    report.printResult(result, store);
  }

  private static HostRequirements requirementsOf(
      HostedSettings settings,
      Release release,
      JavaPolicy java,
      String authority,
      HostInventory before) {
    List<String> authorities =
        Stream.concat(Stream.of(authority), before.retired().stream()).toList();
    return new HostRequirements(settings.ports(), release.id(), release.bytes(), authorities, java);
  }

  private static List<String> pathsOf(LibOption option) {
    return option.arguments().stream().filter(word -> !word.equals("--lib")).toList();
  }

  /** Loads the user's jars, whose plugins check their settings, and returns all that they need. */
  private static List<Path> load(List<String> libraries, CommandSpec command) {
    LibOption all =
        CommandLine.populateCommand(
            new LibOption(), libraries.stream().map(jar -> "--lib=" + jar).toArray(String[]::new));
    all.compileSources(new SourceLibrary(command), Optional.empty());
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
    var _ = config.readWith(IsolationSettings::from);
    var _ = config.readWith(DriverSettings::from);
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
    for (SshHost host : survey.reached(before.hosts())) {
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
}
