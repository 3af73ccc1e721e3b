package io.cusinart.cli.up;

import io.cusinart.childjvms.driver.DriverSettings;
import io.cusinart.childjvms.isolation.IsolationSettings;
import io.cusinart.cli.hosts.HostOptions;
import io.cusinart.cli.hosts.UpOnHosts;
import io.cusinart.cli.options.ConfigOption;
import io.cusinart.cli.options.LibOption;
import io.cusinart.cli.options.ServiceOption;
import io.cusinart.cli.options.SharedConfig;
import io.cusinart.cli.options.StopDeadline;
import io.cusinart.cli.submit.SourceLibrary;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.console.ConsoleServer;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.UpClusters;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.OwnerCertificate;
import io.cusinart.dashboard.internal.DashboardPlugin;
import io.cusinart.dashboard.internal.DashboardSettings;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.process.ShutdownGuard;
import io.cusinart.process.network.ProcessNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a cluster of node processes on this machine and restarts those that end or hang. */
@Command(
    name = "up",
    mixinStandardHelpOptions = true,
    description =
        "Runs a supervised cluster on this machine until Ctrl-C, or starts one on other machines.",
    footerHeading = "%nExamples:%n",
    footer = {"  cusinart up --nodes 3 --service kvs", "  cusinart up --hosts ada,bo,cy"})
public final class UpCommand implements Callable<Integer> {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

  private static final List<String> LOCAL_OPTIONS =
      List.of("--nodes", "--again", "--tls", "--http", "--relays", "--debug", "--no-dashboard");

  @Option(
      names = "--nodes",
      description = "Number of nodes, 1 to 100. A cluster that has grown keeps its size.")
  private int nodes;

  @Option(
      names = "--hosts",
      split = ",",
      paramLabel = "[USER@]HOST[=ADDRESS]",
      description =
          "Starts a node on each host over SSH, writes a profile for later commands, and exits. Repeat it to add hosts, renew certificates or upgrade.")
  private @Nullable List<String> hosts;

  @Option(
      names = "--again",
      paramLabel = "NODE",
      description =
          "Restarts a node that was drained or has failed, through the `up` that is running.")
  private @Nullable String again;

  @Option(
      names = "--dir",
      defaultValue = "cusinart-data",
      description =
          "Directory for cluster.json, logs and data; default: ${DEFAULT-VALUE}. With --hosts, a directory on each host; default: ~/.local/share/cusinart.")
  private Path directory = Path.of("cusinart-data");

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description =
          "The directory of `cusinart ca`, with a certificate for each of node-1, node-2, ….")
  private @Nullable Path tls;

  @Option(
      names = "--http",
      description =
          "Each node serves probes and /metrics at a free port, which is listed in cluster.json.")
  private boolean http;

  @Option(
      names = "--relays",
      description =
          "Nodes connect through relays, which `cusinart drill partition` can cut. Slower.")
  private boolean relays;

  @Option(
      names = "--debug",
      description =
          "Each node accepts a Java debugger at a loopback port. A suspended node is neither removed nor restarted, and the cluster does not scale itself.")
  private boolean debug;

  @Option(names = "--no-dashboard", description = "Does not serve the dashboard.")
  private boolean noDashboard;

  @Mixin private HostOptions hostOptions = new HostOptions();
  @Mixin private JvmOptions jvm = new JvmOptions();
  @Mixin private ServiceOption services = new ServiceOption();
  @Mixin private ConfigOption config = new ConfigOption();

  @Mixin private LibOption lib = new LibOption();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    if (hosts != null) {
      refuseLocalOptions();
      return new UpOnHosts(hosts, jvm.remoteArguments(), services, config, lib)
          .run(spec, hostOptions);
    }
    hostOptions.requireAbsent(spec);
    if (again != null) {
      return startAgain(again);
    }
    if (nodes == 0) {
      throw new ParameterException(
          spec.commandLine(), "Missing required option: '--nodes=<nodes>' or '--hosts'");
    }
    if (relays && !ProcessNetwork.isSupported()) {
      throw new IllegalArgumentException(
          "--relays needs the /proc file system of Linux to tell the nodes apart; omit it");
    }
    return runNodes();
  }

  private void refuseLocalOptions() {
    for (String option : LOCAL_OPTIONS) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(
            spec.commandLine(),
            option + " is for nodes on this machine, and cannot be used with --hosts");
      }
    }
  }

  private int startAgain(String node) {
    boolean given = spec.commandLine().getParseResult().hasMatchedOption("--dir");
    Path running = ClusterFinder.ofUser().findUp(given ? directory : null).directory();
    UpClusters.requireNotKilled(running, false);
    NodeStatus status = StartRequests.startAgain(running, node, START_TIMEOUT);
    spec.commandLine().getOut().printf("%s is up at %s%n", node, status.nodeEndpoint());
    return ExitStatus.DONE;
  }

  private NodeProcessCommands nodeCommands(int count, HeapPolicy heaps) {
    // Validates the file once, before any node starts; each node would fail on it again and again.
    Optional<SharedConfig> shared = config.shared();
    var _ = services.check(config);
    var _ = config.readWith(IsolationSettings::from);
    var _ = config.readWith(DriverSettings::from);
    int size = shared.map(SharedConfig::size).filter(configured -> configured > 0).orElse(count);
    var jvmArgs =
        new ArrayList<>(
            List.of(
                "-Dcusinart.cluster.size=" + size,
                "-D" + CodeSettings.SHIPPING + "=" + shipsCode()));
    jvmArgs.addAll(jvm.arguments());
    NodeProcessCommands commands =
        new NodeProcessCommands(jvmArgs)
            .forNodes(count)
            .withHeaps(jvm.isHeapChosen() ? _ -> List.of() : heaps::argumentsOf)
            .plusArgs(lib.arguments())
            .plusArgs(
                services.enabled(config).stream()
                    .flatMap(name -> Stream.of("--service", name))
                    .toList())
            .plusArgs(List.of("--supervisor", directory.toAbsolutePath().toString()));
    if (http) {
      commands = commands.plusArgs(List.of("--http-port", "0"));
    }
    if (shared.isPresent()) {
      commands = commands.withConfig(shared.get());
    }
    if (tls != null) {
      commands = commands.withTls(tls);
    }
    if (!jvm.arguments().isEmpty()) {
      JvmProbe.check(commands, count, shared.map(SharedConfig::arguments).orElse(List.of()));
    }
    return commands;
  }

  /** Tests if the nodes load the code of clients, which they do unless a setting says otherwise. */
  private boolean shipsCode() {
    boolean configured = CodeSettings.from(config.values()).shipping();
    return configured
        || config
            .values()
            .getValue(CodeSettings.SHIPPING)
            .origin()
            .description()
            .contains("reference.conf");
  }

  private NodeCommandFactory directCommands(int count, HeapPolicy heaps) {
    Consumer<String> out = spec.commandLine().getOut()::println;
    var commands =
        new ServicePorts(
            nodeCommands(count, heaps), directory, services.enabled(config), config.values(), out);
    return debug ? new DebugPorts(commands, out) : commands;
  }

  /** Lets programs in any working directory find this cluster. */
  private void register(LocalClusterSupervisor supervisor) {
    try {
      UpClusters.ofUser().register(directory).toFile().deleteOnExit();
    } catch (IOException failed) {
      supervisor.printLine(
          "programs in other directories need the address of a node, because this cluster cannot be registered: "
              + failed);
    }
  }

  /** Plans for the largest size to which the cluster may grow by itself. */
  private HeapPolicy heapPolicy(int count, HealingSettings healing) {
    boolean scales = healing.mode() == HealingSettings.Mode.ACT && !debug;
    return new HeapPolicy(
        JvmOptions.machineMemoryBytes(),
        scales ? Math.max(count, healing.scaling().max()) : count,
        spec.commandLine().getOut()::println);
  }

  private int runNodes() throws InterruptedException {
    int count = new NodeRoster(directory).namesToStart(nodes).size();
    lib.compileSources(new SourceLibrary(spec), Optional.of(directory));
    lib.useCopies(Optional.of(directory));
    lib.load();
    HealingSettings healing = config.healing().healing();
    HeapPolicy heaps = heapPolicy(count, healing);
    NodeCommandFactory direct = directCommands(count, heaps);
    config.check(new DashboardPlugin());
    NodeSettings ofNodes =
        tls == null
            ? config.settingsOfChildren()
            : config.settingsOfChildren().withTls(tls.toString());
    protectPorts(ofNodes);
    try (var relayed = new RelayedNodes(direct, ofNodes);
        var supervisor =
            LocalClusterSupervisor.start(
                LocalClusterSettings.of(nodes, directory, relays ? relayed : direct)
                    .withStopDeadline(StopDeadline.of(ofNodes.kernel().execution().drainTimeout()))
                    .withOut(spec.commandLine().getOut()::println))) {
      if (count > nodes) {
        supervisor.printLine(
            String.format(
                Locale.ROOT,
                "starting all %d nodes of the cluster in %s; `cusinart ctl --dir %s set Cluster::Nodes %d` shrinks it",
                count,
                directory,
                ShellWords.quote(directory),
                nodes));
      } else {
        supervisor.printLine(count == 1 ? "starting 1 node" : "starting " + count + " nodes");
      }
      warnIfCrowded(supervisor, count);
      register(supervisor);
      if (!debug) {
        HangDetector.start(supervisor, healing, new IntroductionProbe(ofNodes, directory));
      }
      var faults = new FaultInjector(supervisor, Optional.of(relayed).filter(_ -> relays));
      serve(
          supervisor,
          new SupervisorConsole(
              new SupervisorProvisioner(supervisor, ofNodes.kernel(), heaps::expectNodes), faults),
          new SupervisorDashboard(supervisor, ofNodes));
    }
    return ExitStatus.DONE;
  }

  /** Creates the user's certificate, if the nodes need it, before they all try to. */
  private void protectPorts(NodeSettings ofNodes) {
    if (!ofNodes.kernel().tls().enabled()
        && OwnerCertificate.inPlaceOf(AllowedAccounts.of(ofNodes)).isPresent()) {
      spec.commandLine()
          .getOut()
          .println(
              "accounts cannot be checked here, so the nodes use your private certificate; the ports of services that need no password or key are open to every account");
    }
  }

  private void warnIfCrowded(LocalClusterSupervisor supervisor, int count) {
    int processors = Runtime.getRuntime().availableProcessors();
    jvm.describeOvercommit(count).ifPresent(supervisor::printLine);
    if (!CrowdedMachine.arguments(count, processors, jvm.inEffect()).isEmpty()) {
      supervisor.printLine(
          String.format(
              Locale.ROOT,
              "%d nodes share %d processors, so they run without Java's optimizing compiler, and tasks may be slower",
              count,
              processors));
    }
  }

  private DashboardSettings dashboardSettings() {
    var settings = DashboardSettings.from(config.values());
    // If the nodes serve the dashboard too, the first of them gets the configured port.
    return services.enabled(config).contains(DashboardPlugin.NAME)
        ? settings.withFreePort()
        : settings;
  }

  private void serve(
      LocalClusterSupervisor supervisor, SupervisorConsole console, SupervisorDashboard dashboard)
      throws InterruptedException {
    ConsoleServer server = console.listenIn(directory);
    ShutdownGuard guard = ShutdownGuard.run("console shutdown", server::close);
    try (server;
        dashboard) {
      if (!noDashboard) {
        dashboard.start(dashboardSettings());
      }
      new ClusterStart(supervisor, directory).awaitNodes(START_TIMEOUT);
      supervisor.awaitClosed();
    } finally {
      guard.remove();
    }
  }
}
