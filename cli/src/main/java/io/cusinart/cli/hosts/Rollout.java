package io.cusinart.cli.hosts;

import io.cusinart.cli.hosts.HostShell.Step;
import io.cusinart.core.operator.OperatorReply.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Brings the hosts that have passed their checks to the state of an inventory, and leaves out the
 * absent ones. It installs on all hosts before it touches a node. Then it starts the nodes that are
 * down, restarts the outdated ones one at a time, and adds new ones one at a time. It stops at the
 * first failure. Not thread-safe.
 */
final class Rollout {

  private static final int START_GROUP = 3;
  private static final Duration START_TIME = Duration.ofMinutes(6);

  /**
   * The state after a rollout.
   *
   * @param status the cluster as a member sees it; empty if there is no member
   * @param problems the changes that were left for later because hosts are absent
   * @param sharing the hosts whose nodes are in a file system with those of other hosts
   */
  record Result(
      HostInventory inventory,
      Optional<Status> status,
      List<String> problems,
      List<SshHost> sharing) {}

  private final ProfileStore store;
  private final HostShell shell;
  private final HostSurvey survey;
  private final HostedSettings settings;
  private final HostInstaller installer;
  private final Consumer<String> out;

  /** The hosts whose nodes have a retired authority, and are therefore stopped. */
  private List<SshHost> distrusted = List.of();

  Rollout(
      ProfileStore store,
      HostShell shell,
      HostSurvey survey,
      HostedSettings settings,
      HostInstaller installer,
      Consumer<String> out) {
    this.store = store;
    this.shell = shell;
    this.survey = survey;
    this.settings = settings;
    this.installer = installer;
    this.out = out;
  }

  /**
   * Runs the rollout.
   *
   * @param known the hosts that belong to the cluster, or form a new one
   * @param added the hosts that join it, none of which is absent
   */
  Result run(HostInventory known, List<SshHost> added) throws InterruptedException {
    List<SshHost> members = survey.reached(known.hosts());
    List<SshHost> all = Stream.concat(members.stream(), added.stream()).toList();
    distrusted =
        all.stream()
            .filter(host -> known.retired().contains(survey.factsOf(host).text("authority")))
            .toList();
    installer.install(
        all.stream()
            .filter(host -> added.contains(host) || !isServing(host) || isOutdated(host))
            .toList(),
        settings.options().jvm());
    retireAuthority(known);
    store.certifyUser(known.user(), survey.ownAddresses());
    certify(all);
    try (var cluster =
        new ClusterObserver(store.profileOf(all, settings, false), new ProgressReporter(out))) {
      boolean isMinority = 2 * members.size() <= known.hosts().size();
      startMissing(known, isMinority);
      if (isMinority) {
        // The absent hosts may only be cut off from this machine.
        Optional<Status> status = cluster.findStatus();
        if (status
            .filter(each -> new ClusterReadiness(each).hasMajorityOf(known.size()))
            .isEmpty()) {
          return new Result(save(known.plusWaiting(added)), status, List.of(), List.of());
        }
      }
      List<String> problems = restartOutdated(known, cluster);
      HostInventory inventory = agreeOnSize(known, cluster);
      for (SshHost host : added) {
        inventory = add(host, inventory);
      }
      List<SshHost> sharing = configure(inventory, problems.isEmpty());
      Status status = awaitStarted(all, cluster);
      if (new ClusterReadiness(status).countWorkersUp() >= inventory.size()) {
        createResultStore(all.getFirst(), cluster);
      }
      return new Result(inventory, Optional.of(status), problems, sharing);
    }
  }

  /** A store can be created only while all workers are up, which a later job cannot rely on. */
  private void createResultStore(SshHost host, ClusterObserver cluster) {
    cluster
        .createResultStore(addressOf(host))
        .map(
            "the store for results is not ready (%s); the first job with keys creates it"
                ::formatted)
        .ifPresent(out);
  }

  /**
   * Deletes the authority if it is retired, and stops all nodes that trust a retired one, because
   * their open connections and programs would outlive a change of their certificates.
   */
  private void retireAuthority(HostInventory known) {
    boolean isRetired = known.retired().contains(store.authorityDigest());
    if (isRetired || !distrusted.isEmpty()) {
      var _ = save(known);
    }
    if (isRetired) {
      store.deleteAuthority();
    }
    HostShell.forEach(
        distrusted,
        host -> {
          shell.run(host, Step.stop(settings));
          out.accept(host.name() + " is stopped, and gets the new authority");
        });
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
            if (!present.isEmpty() && !distrusted.contains(host)) {
              out.accept(host.name() + " has a renewed certificate");
            }
          }
        });
  }

  private boolean isServing(SshHost host) {
    return survey.factsOf(host).isServing() && !distrusted.contains(host);
  }

  private boolean isOutdated(SshHost host) {
    return isServing(host) && !installer.isCurrent(host, settings);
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

  /**
   * Without a running node, the first seed forms the cluster alone, and the others join it. The
   * nodes of a minority may have to wait for further hosts, and are left to do so.
   */
  private void startMissing(HostInventory inventory, boolean isMinority) {
    List<SshHost> members = survey.reached(inventory.hosts());
    List<SshHost> missing = members.stream().filter(host -> !isServing(host)).toList();
    if (missing.isEmpty()) {
      return;
    }
    var _ = save(inventory);
    boolean isComplete = members.size() == inventory.hosts().size();
    if (!isComplete && !isMinority) {
      remember(missing.getFirst(), members);
    }
    // The nodes that run may only be waiting for an absent host.
    HostInventory seeds =
        isComplete ? inventory : inventory.withLast(host -> !missing.contains(host));
    int from = 0;
    int size = missing.size() == members.size() && !isMinority ? 1 : START_GROUP;
    while (from < missing.size()) {
      HostShell.forEach(
          missing.subList(from, Math.min(missing.size(), from + size)),
          host -> start(host, seeds, !isMinority));
      from += size;
      size = START_GROUP;
    }
  }

  /** Lets the first seed form the cluster although it may remember only absent members. */
  private void remember(SshHost first, List<SshHost> members) {
    List<String> others =
        members.stream().filter(host -> !host.equals(first)).map(this::addressOf).toList();
    shell.run(first, Step.of("remember", others));
  }

  private void start(SshHost host, HostInventory inventory, boolean mustJoin) {
    Step start =
        Step.of(
            "start",
            installer.releaseId(),
            String.valueOf(settings.stopTimeout().toSeconds()),
            HostShell.resource("supervisor.sh"),
            installer.launchOf(host, settings).text(),
            settings.fileOf(inventory.withLast(survey::isAbsent)),
            installer.javaOf(host),
            mustJoin ? "required" : "optional");
    HostFacts started = shell.run(host, start.plusTime(START_TIME.plus(settings.stopTimeout())));
    Optional<String> failure = JvmFailure.reportedIn(started);
    if (failure.isPresent()) {
      throw new HostFailureException(
          host,
          "the node has not started: %s; see %s/node.log"
              .formatted(failure.get(), host.directory()));
    }
    out.accept(
        started.has("searching")
            ? "%s has started at %s, and waits for other nodes"
                .formatted(host.name(), addressOf(host))
            : "%s is up at %s".formatted(host.name(), addressOf(host)));
  }

  /** Restarts the outdated nodes, unless an absent host forbids it, and returns that problem. */
  private List<String> restartOutdated(HostInventory inventory, ClusterObserver cluster) {
    List<SshHost> outdated =
        survey.reached(inventory.hosts()).stream().filter(this::isOutdated).toList();
    outdated.forEach(host -> requireNoPrograms(host, cluster));
    var _ = save(inventory);
    return restart(outdated, inventory, cluster).stream().toList();
  }

  /**
   * Restarts first the nodes that are outside the cluster, which depends on none of them. Before
   * each other restart, it asks the node that was started last, whose problems the others may not
   * know yet.
   */
  private Optional<String> restart(
      List<SshHost> outdated, HostInventory inventory, ClusterObserver cluster) {
    List<SshHost> outside =
        outdated.stream().filter(host -> cluster.isOutside(host.name(), addressOf(host))).toList();
    List<SshHost> ordered = Stream.concat(outside.stream(), outdated.stream()).distinct().toList();
    SshHost witness = null;
    for (SshHost host : ordered) {
      if (!outside.contains(host)) {
        Optional<String> stranded = findStrandedShard(host, inventory, cluster);
        if (stranded.isPresent()) {
          return Optional.of(
              "the change has not reached %s, because %s, and a restart could cost it its majority; repeat the command when that host is back or its replicas have been replaced, or after `cusinart down`"
                  .formatted(
                      SshHost.namesOf(ordered.subList(ordered.indexOf(host), ordered.size())),
                      stranded.get()));
        }
        var _ =
            cluster.await(
                addressOf(witness == null ? host : witness),
                status ->
                    status.findObstacleToRestart(
                        host.name(), namesOf(survey.reached(inventory.hosts()))),
                "%s was not restarted; repeat the command when the cluster is healthy, or after `cusinart down`"
                    .formatted(host.name()));
        requireNoPrograms(host, cluster);
      }
      out.accept("restarting " + host.name());
      start(host, inventory, true);
      witness = host;
    }
    return Optional.empty();
  }

  private Optional<String> findStrandedShard(
      SshHost host, HostInventory inventory, ClusterObserver cluster) {
    List<String> absent = namesOf(inventory.hosts().stream().filter(survey::isAbsent).toList());
    return absent.isEmpty()
        ? Optional.empty()
        : ClusterReadiness.findStrandedShard(
            cluster.shardsSeenBy(host.name(), addressOf(host)), absent);
  }

  /** Writes the final settings, and returns the hosts whose nodes share a file system. */
  private List<SshHost> configure(HostInventory inventory, boolean isComplete) {
    List<SshHost> reached = survey.reached(inventory.hosts());
    Step configure = Step.of("configure", settings.fileOf(inventory.withLast(survey::isAbsent)));
    Set<SshHost> sharing = ConcurrentHashMap.newKeySet();
    HostShell.forEach(
        reached,
        host -> {
          if (shell.run(host, configure).words("neighbors").stream()
              .anyMatch(name -> inventory.find(name).isPresent())) {
            sharing.add(host);
          }
          // Otherwise the release that awaits a restart would be deleted.
          if (isComplete) {
            shell.run(host, Step.of("prune"));
          }
        });
    return reached.stream().filter(sharing::contains).toList();
  }

  /** Completes an interrupted change of the size, or else adopts the size of the running nodes. */
  private HostInventory agreeOnSize(HostInventory inventory, ClusterObserver cluster) {
    int live = awaitStarted(survey.reached(inventory.hosts()), cluster).expectedWorkers();
    int size = Math.max(inventory.hosts().size(), inventory.resizing() ? inventory.size() : live);
    return size == live ? save(inventory.withSize(size)) : resize(inventory.withSize(size));
  }

  private HostInventory resize(HostInventory inventory) {
    shell.run(
        survey.reached(inventory.hosts()).getFirst(),
        Step.of("resize", String.valueOf(inventory.size())));
    return save(inventory.withSize(inventory.size()));
  }

  private HostInventory save(HostInventory inventory) {
    var _ = store.save(inventory, settings, false, survey::isAbsent);
    return inventory;
  }

  /** Raises the size before the node joins, and lowers it again if the node fails. */
  private HostInventory add(SshHost host, HostInventory inventory) {
    HostInventory larger = save(inventory.plus(host));
    try {
      HostInventory resized = resize(larger);
      start(host, resized, true);
      return resized;
    } catch (HostFailureException failed) {
      var problems = new ArrayList<>(failed.problems());
      try {
        shell.run(host, Step.stop(settings));
        var _ = resize(save(larger.minus(host).withWaiting(inventory.waiting())));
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
