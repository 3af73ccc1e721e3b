package io.cusinart.cli.hosts;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.hosts.HostShell.Step;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.support.text.ShellWords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Stops the nodes of {@code up --hosts}, or removes a host from their cluster. */
@Command(
    name = "down",
    mixinStandardHelpOptions = true,
    description = "Stops the nodes of `up --hosts`, and keeps their data.")
public final class DownCommand implements Callable<Integer> {

  @Option(
      names = "--remove",
      paramLabel = "HOST",
      description =
          "Only removes this host from the profile and from cluster.size. Its node must be drained or lost.")
  private @Nullable String removed;

  @Option(
      names = "--hosts",
      split = ",",
      paramLabel = "[USER@]HOST",
      description = "Stops only the nodes of these hosts. Works without a profile.")
  private @Nullable List<String> hosts;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "The --dir of `up --hosts`, for a node that is not found without it.")
  private String parent = "";

  @Spec private CommandSpec spec;

  private final ProgressReporter progress = new ProgressReporter(this::println);

  @Override
  public Integer call() {
    Path directory = ClusterProfile.directoryOfUser();
    if (hosts != null && (hosts.isEmpty() || removed != null)) {
      throw new IllegalArgumentException(
          "--hosts must name at least one host, and excludes --remove");
    }
    try (var shell = new HostShell(String.valueOf(directory.getFileName()), progress)) {
      if (hosts != null && !ProfileStore.hasInventory(directory)) {
        stop(
            shell,
            hosts.stream().map(SshHost::parse).toList(),
            new HostedSettings(HostedOptions.NONE),
            false);
        println(
            "the data stays on the hosts; `cusinart up --hosts %s --new-authority` starts the nodes with a new profile"
                .formatted(ShellWords.quote(String.join(",", hosts))));
      } else if (Files.isDirectory(directory)) {
        runWithProfile(directory, shell);
      } else {
        throw noCluster(directory);
      }
      return ExitStatus.DONE;
    } catch (HostFailureException failed) {
      return failed.report(spec);
    }
  }

  private void runWithProfile(Path directory, HostShell shell) {
    try (var store = ProfileStore.open(directory)) {
      HostInventory inventory = store.inventory().orElseThrow(() -> noCluster(directory));
      if (removed == null) {
        stopMembers(store, shell, inventory);
      } else if (inventory.isMember(find(inventory, removed))) {
        remove(store, shell, inventory, find(inventory, removed));
      } else {
        SshHost host = find(inventory, removed);
        store.saveInventory(inventory.minus(host));
        println(host.name() + " is removed; it had not joined the cluster");
      }
    }
  }

  private static RuntimeFailure noCluster(Path directory) {
    return new RuntimeFailure.Invalid(
        "there is no cluster of `cusinart up --hosts` in %s; if its profile is lost, add --hosts, and stop `up --nodes` with Ctrl-C"
            .formatted(directory));
  }

  private void stopMembers(ProfileStore store, HostShell shell, HostInventory inventory) {
    var settings = new HostedSettings(inventory.options());
    List<SshHost> chosen =
        hosts == null
            ? inventory.hosts()
            : hosts.stream().map(host -> find(inventory, host)).distinct().toList();
    stop(shell, chosen, settings, true);
    if (chosen.containsAll(inventory.hosts())) {
      var _ = store.save(inventory, settings, true);
    }
    println(
        "the data stays on the hosts; `cusinart up --hosts %s` starts the nodes again"
            .formatted(String.join(",", chosen.stream().map(SshHost::name).toList())));
  }

  private void stop(
      HostShell shell, List<SshHost> chosen, HostedSettings settings, boolean hasProfile) {
    HostShell.forEach(
        chosen,
        host -> {
          stop(shell, host, settings, hasProfile);
          println(host.name() + " is stopped");
        });
  }

  /** Stops a node, and fails unless it is certain that the node does not run. */
  private void stop(HostShell shell, SshHost host, HostedSettings settings, boolean hasProfile) {
    HostFacts facts;
    try {
      facts = shell.run(host, Step.stop(settings, parent));
    } catch (HostFailureException failed) {
      throw failed
          .sshFailure()
          .filter(ssh -> hasProfile ? ssh.mayBeOff() : ssh.kind() == SshFailure.Kind.UNREACHABLE)
          .map(ssh ->
              new HostFailureException(
                  host,
                  "cannot be reached (%s), so its node may still run, or start at its next boot; repeat the command when the host is back"
                      .formatted(ssh.reason())))
          .orElse(failed);
    }
    boolean isListening = facts.words("listening").contains(String.valueOf(settings.nodePort()));
    boolean isCertain = facts.has("found") && facts.text("directory").equals(host.directory());
    if (isListening && !isCertain) {
      throw new HostFailureException(
          host,
          "no node runs in %s, but a program listens at port %s; if that is the node, give --dir with the directory above %s"
              .formatted(facts.text("directory"), settings.nodePort(), shell.profile()));
    }
    if (!hasProfile && !facts.has("found")) {
      throw new HostFailureException(
          host,
          "has no node in %s; check CUSINART_PROFILE and --dir".formatted(facts.text("directory")));
    }
  }

  private static SshHost find(HostInventory inventory, String host) {
    return inventory
        .find(SshHost.parse(host).name())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the profile has no host [%s]; it has %s"
                    .formatted(host, SshHost.namesOf(inventory.all()))));
  }

  private void remove(ProfileStore store, HostShell shell, HostInventory inventory, SshHost host) {
    if (inventory.hosts().size() == 1) {
      throw new RuntimeFailure.Invalid(
          "%s is the only host; run `cusinart down`, and delete %s to forget the cluster"
              .formatted(host.name(), store.directory()));
    }
    var settings = new HostedSettings(inventory.options());
    Optional<Status> status;
    try (var cluster =
        new ClusterObserver(store.profileOf(inventory.hosts(), settings, false), progress)) {
      status = cluster.findStatus();
    }
    if (status.filter(each -> new ClusterReadiness(each).isUp(host.name())).isPresent()) {
      throw new RuntimeFailure.Invalid(
          "%s is up and may hold data; run `cusinart drain %s` first"
              .formatted(host.name(), host.name()));
    }
    try {
      stop(shell, host, settings, true);
    } catch (HostFailureException unreachable) {
      println("if its node still runs, stop it yourself: " + unreachable.getMessage());
    }
    int size =
        inventory.resizing()
            ? inventory.size()
            : status.map(Status::expectedWorkers).orElse(inventory.size());
    HostInventory smaller = inventory.withSize(size).minus(host);
    boolean stopped =
        ClusterProfile.read(store.directory()).filter(ClusterProfile::stopped).isPresent();
    var _ = store.save(smaller, settings, stopped);
    // Without a running node, the next `up --hosts` completes the change.
    Optional<SshHost> running = status.map(Status::self).flatMap(smaller::find);
    if (running.isPresent()) {
      shell.run(running.get(), Step.of("resize", String.valueOf(smaller.size())));
      var _ = store.save(smaller.withSize(smaller.size()), settings, stopped);
      HostShell.forEach(
          smaller.hosts().stream()
              .filter(each -> new ClusterReadiness(status.orElseThrow()).isUp(each.name()))
              .toList(),
          each -> shell.run(each, Step.of("configure", settings.fileOf(smaller))));
    }
    println(
        "%s is removed, and cluster.size is %s; its files stay on the host"
            .formatted(host.name(), smaller.size()));
  }

  private void println(String line) {
    spec.commandLine().getOut().println(line);
  }
}
