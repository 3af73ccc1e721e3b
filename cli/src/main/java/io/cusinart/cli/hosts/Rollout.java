package io.cusinart.cli.hosts;

import io.cusinart.cli.hosts.HostShell.Step;
import io.cusinart.core.operator.OperatorReply.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Brings hosts that have passed their checks to the state of an inventory. It installs on all hosts
 * before it touches a node. Then it starts the nodes that are down, restarts the outdated ones one
 * at a time, and adds new ones one at a time. It stops at the first failure. Not thread-safe.
 */
final class Rollout {

  private static final int START_GROUP = 3;
  private static final Duration INSTALL_TIME = Duration.ofMinutes(60);
  private static final Duration START_TIME = Duration.ofMinutes(6);

  private final ProfileStore store;
  private final HostShell shell;
  private final HostSurvey survey;
  private final HostedSettings settings;
  private final Release release;
  private final Consumer<String> out;

  Rollout(
      ProfileStore store,
      HostShell shell,
      HostSurvey survey,
      HostedSettings settings,
      Release release,
      Consumer<String> out) {
    this.store = store;
    this.shell = shell;
    this.survey = survey;
    this.settings = settings;
    this.release = release;
    this.out = out;
  }

  /**
   * Runs the rollout.
   *
   * @param known the hosts that belong to the cluster, or form a new one
   * @param added the hosts that join it
   * @return the status of the cluster with all of them
   */
  Status run(HostInventory known, List<SshHost> added) throws InterruptedException {
    List<SshHost> all = Stream.concat(known.hosts().stream(), added.stream()).toList();
    install(all);
    store.certifyUser(known.user(), survey.ownAddresses());
    certify(all);
    try (var cluster =
        new ClusterObserver(store.profileOf(all, settings, false), new ProgressReporter(out))) {
      List<SshHost> outdated = known.hosts().stream().filter(this::isOutdated).toList();
      outdated.forEach(host -> requireNoPrograms(host, cluster));
      var _ = store.save(known, settings, false);
      startMissing(known);
      restart(outdated, known, cluster);
      HostInventory inventory = agreeOnSize(known, cluster);
      for (SshHost host : added) {
        inventory = add(host, inventory);
      }
      Step configure = Step.of("configure", settings.fileOf(inventory));
      HostShell.forEach(all, host -> shell.run(host, configure));
      return awaitStarted(all, cluster);
    }
  }

  private void install(List<SshHost> all) throws InterruptedException {
    List<SshHost> lacking =
        all.stream().filter(host -> !survey.factsOf(host).has("installed")).toList();
    if (!lacking.isEmpty()) {
      out.accept(
          "installing %s MiB on %s"
              .formatted(release.bytes() >> 20, String.join(", ", namesOf(lacking))));
      Step install =
          Step.of("install", release.id()).withInput(release.pack()).plusTime(INSTALL_TIME);
      HostShell.forEach(lacking, host -> shell.run(host, install));
    }
  }

  /** A running node loads a renewed certificate by itself. */
  private void certify(List<SshHost> all) {
    Map<SshHost, List<String>> files = new HashMap<>();
    all.forEach(host -> files.put(host, store.certifyNode(host)));
    HostShell.forEach(
        all,
        host -> {
          List<String> pems = Objects.requireNonNull(files.get(host));
          String present = survey.factsOf(host).text("certificate");
          if (!present.equals(Sha256.of(pems.getLast()))) {
            shell.run(host, Step.of("certify", pems));
            if (!present.isEmpty()) {
              out.accept(host.name() + " has a renewed certificate");
            }
          }
        });
  }

  private NodeLaunch launchOf(SshHost host) {
    return NodeLaunch.of(host, survey.factsOf(host), settings, release.id(), release.libraries());
  }

  private boolean isOutdated(SshHost host) {
    HostFacts facts = survey.factsOf(host);
    return facts.isServing() && !facts.text("running").equals(launchOf(host).fingerprint());
  }

  private void requireNoPrograms(SshHost host, ClusterObserver cluster) {
    List<String> programs = cluster.programsOn(host.name(), addressOf(host));
    if (!programs.isEmpty()) {
      throw new HostFailureException(
          host,
          "needs a restart, which would end %s; wait for that or `cusinart cancel` it, and repeat the command"
              .formatted(String.join(" and ", programs)));
    }
  }

  /** Without a running node, the first seed forms the cluster alone, and the others join it. */
  private void startMissing(HostInventory inventory) {
    List<SshHost> missing =
        inventory.hosts().stream().filter(host -> !survey.factsOf(host).isServing()).toList();
    int from = 0;
    int size = missing.size() == inventory.hosts().size() ? 1 : START_GROUP;
    while (from < missing.size()) {
      HostShell.forEach(
          missing.subList(from, Math.min(missing.size(), from + size)),
          host -> start(host, inventory));
      from += size;
      size = START_GROUP;
    }
  }

  private void start(SshHost host, HostInventory inventory) {
    Step start =
        Step.of(
            "start",
            release.id(),
            String.valueOf(settings.stopTimeout().toSeconds()),
            HostShell.resource("supervisor.sh"),
            launchOf(host).text(),
            settings.fileOf(inventory));
    shell.run(host, start.plusTime(START_TIME.plus(settings.stopTimeout())));
    out.accept("%s is up at %s".formatted(host.name(), addressOf(host)));
  }

  /**
   * Restarts first the nodes that are outside the cluster, which depends on none of them. Before
   * each other restart, it asks the node that was started last, whose problems the others may not
   * know yet.
   */
  private void restart(List<SshHost> outdated, HostInventory inventory, ClusterObserver cluster) {
    List<SshHost> outside =
        outdated.stream().filter(host -> cluster.isOutside(host.name(), addressOf(host))).toList();
    SshHost witness = null;
    for (SshHost host : Stream.concat(outside.stream(), outdated.stream()).distinct().toList()) {
      if (!outside.contains(host)) {
        var _ =
            cluster.await(
                addressOf(witness == null ? host : witness),
                status -> status.findObstacleToRestart(host.name(), namesOf(inventory.hosts())),
                "%s was not restarted; repeat the command when the cluster is healthy, or after `cusinart down`"
                    .formatted(host.name()));
        requireNoPrograms(host, cluster);
      }
      out.accept("restarting " + host.name());
      start(host, inventory);
      witness = host;
    }
  }

  /** Completes an interrupted change of the size, or else adopts the size of the running nodes. */
  private HostInventory agreeOnSize(HostInventory inventory, ClusterObserver cluster) {
    int live = awaitStarted(inventory.hosts(), cluster).expectedWorkers();
    int size = Math.max(inventory.hosts().size(), inventory.resizing() ? inventory.size() : live);
    return size == live ? save(inventory.withSize(size)) : resize(inventory.withSize(size));
  }

  private HostInventory resize(HostInventory inventory) {
    shell.run(inventory.hosts().getFirst(), Step.of("resize", String.valueOf(inventory.size())));
    return save(inventory.withSize(inventory.size()));
  }

  private HostInventory save(HostInventory inventory) {
    var _ = store.save(inventory, settings, false);
    return inventory;
  }

  /** Raises the size before the node joins, and lowers it again if the node fails. */
  private HostInventory add(SshHost host, HostInventory inventory) {
    HostInventory larger = save(inventory.plus(host));
    try {
      HostInventory resized = resize(larger);
      start(host, resized);
      return resized;
    } catch (HostFailureException failed) {
      var problems = new ArrayList<>(failed.problems());
      try {
        shell.run(host, Step.stop(settings));
        var _ = resize(save(larger.minus(host)));
      } catch (HostFailureException _) {
        problems.add(
            "cluster.size may still count %s; repeat the command, or run `cusinart down --remove %s`"
                .formatted(host.name(), host.name()));
      }
      throw new HostFailureException(problems);
    }
  }

  private Status awaitStarted(List<SshHost> hosts, ClusterObserver cluster) {
    return cluster.await(
        addressOf(hosts.getLast()),
        status -> status.findUnstarted(namesOf(hosts)),
        "see `cusinart status` and node.log on the hosts");
  }

  private String addressOf(SshHost host) {
    return host.endpoint(settings.nodePort());
  }

  private static List<String> namesOf(List<SshHost> hosts) {
    return hosts.stream().map(SshHost::name).toList();
  }
}
