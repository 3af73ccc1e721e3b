package io.cusinart.cli.hosts;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.hosts.HostShell.Step;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.internal.client.ClusterProfile;
import io.cusinart.core.operator.OperatorReply.Status;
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

  @Spec private CommandSpec spec;

  private final ProgressReporter progress = new ProgressReporter(this::println);

  @Override
  public Integer call() {
    Path directory = ClusterProfile.directoryOfUser();
    if (!Files.isDirectory(directory)) {
      throw noCluster(directory);
    }
    try (var store = ProfileStore.open(directory)) {
      HostInventory inventory = store.inventory().orElseThrow(() -> noCluster(directory));
      if (removed == null) {
        stopAll(store, inventory);
      } else {
        remove(store, inventory, find(inventory, removed));
      }
      return ExitStatus.DONE;
    } catch (HostFailureException failed) {
      return failed.report(spec);
    }
  }

  private static RuntimeFailure noCluster(Path directory) {
    return new RuntimeFailure.Invalid(
        "there is no cluster of `cusinart up --hosts` in %s; stop `up --nodes` with Ctrl-C"
            .formatted(directory));
  }

  private void stopAll(ProfileStore store, HostInventory inventory) {
    var shell = new HostShell(store.name(), "", List.of(), progress);
    var settings = new HostedSettings(inventory.options());
    HostShell.forEach(
        inventory.hosts(),
        host -> {
          shell.run(host, Step.stop(settings));
          println(host.name() + " is stopped");
        });
    var _ = store.save(inventory, settings, true);
    println(
        "the data stays on the hosts; `cusinart up --hosts %s` starts the nodes again"
            .formatted(String.join(",", inventory.hosts().stream().map(SshHost::name).toList())));
  }

  private static SshHost find(HostInventory inventory, String host) {
    return inventory
        .find(SshHost.parse(host).name())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the profile has no host [%s]; it has %s"
                    .formatted(
                        host,
                        String.join(
                            ", ", inventory.hosts().stream().map(SshHost::name).toList()))));
  }

  private void remove(ProfileStore store, HostInventory inventory, SshHost host) {
    if (inventory.hosts().size() == 1) {
      throw new RuntimeFailure.Invalid(
          "%s is the only host; run `cusinart down`, and delete %s to forget the cluster"
              .formatted(host.name(), store.directory()));
    }
    var shell = new HostShell(store.name(), "", List.of(), progress);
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
      shell.run(host, Step.stop(settings));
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
