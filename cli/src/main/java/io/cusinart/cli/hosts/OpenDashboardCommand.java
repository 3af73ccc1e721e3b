package io.cusinart.cli.hosts;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.Terminals;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.dashboard.internal.Dashboard;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Serves the dashboard of a cluster on the loopback address. It queries the nodes with the user's
 * certificate, so the browser needs none, and the page outlives every node.
 */
@Command(
    name = "dashboard",
    mixinStandardHelpOptions = true,
    description = "Opens the dashboard of the cluster in a browser on this machine, until Ctrl-C.")
public final class OpenDashboardCommand implements Callable<Integer> {

  private static final int DEFAULT_PORT = 8686;

  @Option(
      names = "--port",
      description = "Port of the page on 127.0.0.1. Default: " + DEFAULT_PORT + ", or a free one.")
  private @Nullable Integer port;

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws InterruptedException {
    if (port != null && (port < 0 || port > 65_535)) {
      throw new IllegalArgumentException("--port must be 0 to 65535 but is " + port);
    }
    try (ClusterAccess cluster = endpoint.access();
        Dashboard dashboard = start(cluster)) {
      spec.commandLine()
          .getOut()
          .printf("the dashboard is at %s; Ctrl-C stops it%n", dashboard.url());
      openBrowser(dashboard.url());
      Thread.currentThread().join();
    }
    return ExitStatus.DONE;
  }

  private Dashboard start(ClusterAccess cluster) {
    Optional<TlsIdentity> identity =
        NodeIdentity.ofTool(cluster.settings(), HostPort.of(cluster.connect()));
    IntFunction<Dashboard> at =
        local -> Dashboard.startOnLoopback(local, identity, cluster::addresses, cluster::routeTo);
    try {
      return at.apply(Objects.requireNonNullElse(port, DEFAULT_PORT));
    } catch (RuntimeFailure.Invalid taken) {
      if (port != null) {
        throw new RuntimeFailure.Invalid(
            "port %s of 127.0.0.1 cannot be bound; choose another with --port".formatted(port));
      }
      return at.apply(0);
    }
  }

  /** Starts the desktop's browser, unless a script runs the command or there is no desktop. */
  private static void openBrowser(String url) {
    boolean isMac = System.getProperty("os.name", "").startsWith("Mac");
    boolean hasDisplay =
        Stream.of("DISPLAY", "WAYLAND_DISPLAY").anyMatch(System.getenv()::containsKey);
    if (Terminals.interactive() && (isMac || hasDisplay)) {
      try {
        new ProcessBuilder(isMac ? "open" : "xdg-open", url)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
      } catch (IOException _) {
        // The user opens the printed address.
      }
    }
  }
}
