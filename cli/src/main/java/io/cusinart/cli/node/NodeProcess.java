package io.cusinart.cli.node;

import ch.qos.logback.classic.LoggerContext;
import com.typesafe.config.Config;
import io.cusinart.api.NodeInfo;
import io.cusinart.childjvms.MemoryLimit;
import io.cusinart.childjvms.driver.DriverPlugin;
import io.cusinart.childjvms.isolation.ChildJvmPlugin;
import io.cusinart.cli.logging.LoggingModule;
import io.cusinart.cli.logging.NodeLogService;
import io.cusinart.cli.options.DriverMemory;
import io.cusinart.cli.options.StopDeadline;
import io.cusinart.cli.terminal.NodeUpLine;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.node.restarts.RestartService;
import io.cusinart.core.node.restarts.SupervisedProcess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.state.StatePlugin;
import io.cusinart.state.operator.StateCommands;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * A process that runs one node with its services. On SIGTERM it closes the command's own plugin and
 * then the node, whose other services stay available until its tasks have ended.
 */
final class NodeProcess {

  /** Time that the services of a node that has ended get to close. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  /** A plugin that a command has created, and the action that closes it. */
  record OwnPlugin(NodePlugin plugin, Runnable close) {}

  private final CompletableFuture<Void> servicesStarted;
  private final Cusinart node;
  private final CommandLine commandLine;
  private final Optional<String> ownService;
  private final ExitGuard guard;

  private NodeProcess(
      Cusinart node,
      CommandLine commandLine,
      CompletableFuture<Void> servicesStarted,
      Optional<String> ownService,
      ExitGuard guard) {
    this.guard = guard;
    this.servicesStarted = servicesStarted;
    this.node = node;
    this.commandLine = commandLine;
    this.ownService = ownService;
  }

  /** Starts the node. Blocks until it is a member and its plugins have started. */
  static NodeProcess start(
      NodeSettings settings,
      PluginOptions enabled,
      Optional<OwnPlugin> own,
      CommandLine commandLine) {
    ProcessRestart.detectSupervisor();
    Duration closeTimeout = StopDeadline.of(settings.kernel().execution().drainTimeout());
    var guard = ExitGuard.install(settings.name().value(), closeTimeout, commandLine.getErr());
    try {
      return startGuarded(settings, enabled, own, commandLine, guard);
    } catch (RuntimeException | Error failed) {
      guard.expectExit();
      throw failed;
    }
  }

  private static NodeProcess startGuarded(
      NodeSettings settings,
      PluginOptions enabled,
      Optional<OwnPlugin> own,
      CommandLine commandLine,
      ExitGuard guard) {
    KernelSettings kernel = settings.kernel();
    // The node must not close itself on exit: the shutdown hook first closes the command's plugin.
    var cluster = kernel.cluster().withLeaveOnExit(false);
    var servicesStarted = new CompletableFuture<Void>();
    PluginOptions basic = enabled.withPlugin(new ProcessSetup(own, guard));
    Config config = enabled.config().orElseGet(() -> ReferenceConf.load("cusinart"));
    PluginOptions plugins =
        settings.worker()
            ? basic
                .withPlugin(new DriverPlugin(settings, config))
                .withPlugin(new ChildJvmPlugin(settings, config))
            : basic;
    Cusinart node =
        Cusinart.start(
            settings.withKernel(kernel.withCluster(cluster)),
            Extensions.NONE
                .withReadyAfter(servicesStarted)
                .withPlugins(own.map(each -> plugins.withPlugin(each.plugin())).orElse(plugins)));
    if (settings.worker()) {
      warnOfOvercommit(settings, DriverMemory.of(config.getConfig("cusinart")));
    }
    return new NodeProcess(
        node, commandLine, servicesStarted, own.flatMap(each -> each.plugin().name()), guard);
  }

  private static void warnOfOvercommit(NodeSettings settings, DriverMemory drivers) {
    long memoryBytes = MemoryLimit.read().bytes();
    drivers
        .describeOvercommit(Runtime.getRuntime().maxMemory() >> 20, memoryBytes >> 20)
        .ifPresent(warning ->
            LoggerFactory.getLogger(NodeProcess.class)
                .warn("On node [{}], {}", settings.name(), warning));
  }

  /**
   * Connects the node to its process, and offers replicated state with the commands of {@code
   * cusinart state}. It is the first plugin, so that a signal during a slow start is handled.
   */
  private record ProcessSetup(Optional<OwnPlugin> own, ExitGuard guard) implements NodePlugin {

    @Override
    public int order() {
      return Integer.MIN_VALUE;
    }

    @Override
    public void start(KernelServices services) {
      Cusinart node = services.service(Cusinart.class);
      Thread.setDefaultUncaughtExceptionHandler(
          new FatalErrorHandler(node.self().id().value(), ExitGuard.RESTART));
      if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
        node.configurators().register(new LoggingModule(logback));
      }
      guard.closeWith(() -> {
        own.ifPresent(each -> each.close().run());
        node.close();
        return node.drained() ? 0 : ExitGuard.RESTART;
      });
      if (node.self().worker()) {
        services.service(WorkerSupport.class).ownProcess();
        StatePlugin.serveOnWorker(services);
        var _ = StateCommands.register(services);
        var _ = services.admin().register(NodeLogService.SERVICE, NodeLogService.ofProcess());
      }
    }
  }

  Cusinart node() {
    return node;
  }

  /** Supervisors parse the line, and then do not count the exit as a failure. */
  private void restart(String reason) {
    if (!node.closed()) {
      commandLine.getOut().printf("node %s restarts: %s%n", node.self().id(), reason);
      guard.closeForRestart();
    }
  }

  /** Returns the port that a service has published. */
  Optional<Integer> portOf(String service) {
    return Optional.ofNullable(node.serviceAddresses().get(service))
        .map(InetSocketAddress::getPort);
  }

  /** Returns a host that clients can connect to: the node's, if the service listens on all. */
  private String hostOf(InetSocketAddress address) {
    return isWildcard(address)
        ? HostPort.of(node.self().address()).host()
        : address.getHostString();
  }

  /** Prints the address of each service, except those that a preset prints in its own words. */
  private void printServices(String name) {
    node.serviceAddresses()
        .forEach((service, address) -> {
          if (ownService.filter(own -> service.matches(own + "(-tls)?")).isEmpty()) {
            var endpoint = new HostPort(hostOf(address), address.getPort());
            commandLine.getOut().printf("node %s serves %s at %s%n", name, service, endpoint);
          }
        });
  }

  private static boolean isWildcard(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isAnyLocalAddress();
  }

  /**
   * Prints the node's address each time it becomes a member, waits for the node to end, and returns
   * the exit status.
   */
  int awaitEnd() {
    if (System.getProperty(SupervisedProcess.PROPERTY) != null) {
      node.services()
          .findService(RestartService.class)
          .ifPresent(each -> each.enable(new ProcessRestart(node, this::restart)));
    }
    servicesStarted.complete(null);
    String name = node.self().id().value();
    printServices(name);
    node.onIncarnation(new Announcement(node, commandLine.getOut()));
    try {
      if (node.whenEnded().toCompletableFuture().join()) {
        if (node.drained()) {
          commandLine.getOut().println(drainedLine(name));
          guard.expectExit();
        } else if (guard.isRestarting()) {
          guard.expectExit();
          return ExitGuard.RESTART;
        }
        // If neither a drain nor a signal has closed the node, the guard replaces this status.
        return 0;
      }
    } catch (CompletionException broken) {
      commandLine.getErr().printf("node %s failed: %s%n", name, broken.getCause());
    }
    commandLine
        .getErr()
        .printf(
            "node %s has failed or was removed by the cluster and does not rejoin; see its log for the reason,"
                + " and restart it to rejoin%n",
            name);
    guard.expectExit();
    ExitGuard.haltAfter(EXIT_TIMEOUT);
    return ExitGuard.RESTART;
  }

  /**
   * Returns the line that a node prints when it was drained, which tells a supervisor not to
   * restart it.
   */
  static String drainedLine(String name) {
    return "node %s was drained and has left".formatted(name);
  }

  /**
   * Prints a line each time the node joins or leaves the cluster. Supervisors parse these lines.
   */
  private record Announcement(Cusinart node, PrintWriter out) implements IncarnationListener {
    @Override
    public void began(NodeInfo self) {
      out.println(new NodeUpLine(self.id().value(), self.address(), members(node)).text());
    }

    @Override
    public void ended(NodeInfo self) {
      if (!node.closed()) {
        out.printf("node %s was removed by the cluster and asks to rejoin it%n", self.id());
      }
    }

    private static long members(Cusinart node) {
      return node.nodes().nodes().stream().filter(NodeInfo::worker).count();
    }
  }
}
