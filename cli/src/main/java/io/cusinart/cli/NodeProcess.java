package io.cusinart.cli;

import ch.qos.logback.classic.LoggerContext;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.ReplicatedState;
import io.cusinart.state.operator.StateCommands;
import io.cusinart.state.replica.StateSettings;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * A process that runs one node with its replicated state. On SIGTERM it closes the services on the
 * node in reverse order of their start, and then the node.
 */
final class NodeProcess {

  /**
   * Exit status of a node that has failed or was removed from the cluster; tells a supervisor that
   * a restart is useful.
   */
  private static final int REMOVED_BY_CLUSTER = 70;

  /** Time that the services of a node that has ended get to close. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final CompletableFuture<Void> servicesStarted;
  private final Cusinart node;
  private final CommandLine commandLine;
  private final Deque<Runnable> closeActions = new ArrayDeque<>();

  private NodeProcess(
      Cusinart node, CommandLine commandLine, CompletableFuture<Void> servicesStarted) {
    this.servicesStarted = servicesStarted;
    this.node = node;
    this.commandLine = commandLine;
  }

  /** Starts the node. Blocks until it is a member. */
  static NodeProcess start(NodeSettings settings, StateSettings state, CommandLine commandLine) {
    KernelSettings kernel = settings.kernel();
    // The node must not close itself on exit: the shutdown hook below first closes the services on
    // it.
    var cluster = kernel.cluster().withLeaveOnExit(false);
    var servicesStarted = new CompletableFuture<Void>();
    Cusinart node =
        Cusinart.start(
            settings.withKernel(kernel.withCluster(cluster)),
            Extensions.NONE.withReadyAfter(servicesStarted));
    Thread.setDefaultUncaughtExceptionHandler(
        new FatalErrorHandler(settings.name().value(), REMOVED_BY_CLUSTER));
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
      node.configurators().register(new LoggingModule(logback));
    }
    var process = new NodeProcess(node, commandLine, servicesStarted);
    process.closeOnExit(node::close);
    process.startState(state);
    Runtime.getRuntime().addShutdownHook(new Thread(process::close, "leave"));
    process.startPlugins();
    return process;
  }

  /**
   * Starts replicated state and handles the commands of {@code cusinart state}, except on a client.
   */
  private void startState(StateSettings settings) {
    if (node.self().worker()) {
      ReplicatedState state = ReplicatedState.start(node, settings);
      closeOnExit(state::close);
      closeOnExit(StateCommands.register(node.services().admin(), state)::close);
    }
  }

  /**
   * Starts the plugins that this thread's class loader finds, which includes the jars of {@code
   * --lib}.
   */
  private void startPlugins() {
    String plugin = NodePlugin.class.getName();
    try {
      for (NodePlugin each : ServiceLoader.load(NodePlugin.class)) {
        plugin = each.getClass().getName();
        each.start(node.services());
      }
    } catch (ServiceConfigurationError failed) {
      throw pluginFailure("a plugin cannot be loaded", failed);
    } catch (RuntimeException | LinkageError failed) {
      throw pluginFailure("the plugin %s cannot start".formatted(plugin), failed);
    }
  }

  private RuntimeFailure pluginFailure(String problem, Throwable cause) {
    close();
    var failure =
        new RuntimeFailure.Invalid(
            "%s (%s); correct it, or leave out its --lib".formatted(problem, cause));
    failure.initCause(cause);
    return failure;
  }

  Cusinart node() {
    return node;
  }

  /**
   * Registers an action for the end of the process. Actions run in reverse order of their
   * registration.
   */
  synchronized void closeOnExit(Runnable close) {
    closeActions.push(close);
  }

  synchronized void close() {
    while (!closeActions.isEmpty()) {
      closeActions.pop().run();
    }
  }

  /**
   * Prints the node's address each time it becomes a member, waits for the node to end, and returns
   * the exit status.
   */
  int awaitEnd() {
    servicesStarted.complete(null);
    String name = node.self().id().value();
    node.onIncarnation(new Announcement(node, commandLine.getOut()));
    try {
      if (node.whenEnded().toCompletableFuture().join()) {
        if (node.drained()) {
          commandLine.getOut().println(drainedLine(name));
        }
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
    CompletableFuture.delayedExecutor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> Runtime.getRuntime().halt(REMOVED_BY_CLUSTER));
    return REMOVED_BY_CLUSTER;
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
      out.printf(
          Locale.ROOT,
          "node %s is up at %s, cluster of %d%n",
          self.id(),
          self.address(),
          members(node));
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
