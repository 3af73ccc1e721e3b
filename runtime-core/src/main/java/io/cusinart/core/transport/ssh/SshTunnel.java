package io.cusinart.core.transport.ssh;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.transport.ssh.SshClient.Login;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A loopback port that {@code ssh -L} forwards to an address. Thread-safe.
 *
 * <p>The remote command reads the standard input of {@code ssh}, so the tunnel ends with this
 * process even if that is killed.
 *
 * <p>{@code ClearAllForwardings}, which drops the forwardings of the user's configuration, also
 * drops {@code -L}. So {@code ssh} runs as a master, and gets the forwarding from a second {@code
 * ssh} that reads no configuration.
 */
public final class SshTunnel implements AutoCloseable {

  private static final String READY = "cusinart-tunnel-ready";
  private static final String OPEN_FAILED = "open failed: ";
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final Process ssh;
  private final ProcessOutput errors;
  private final ControlSocket master;
  private final boolean isShared;
  private final HostPort target;
  private volatile int port;

  /** The shutdown hook of a forwarding in the user's master, which outlives this process. */
  private final Thread cancellation = new Thread(this::cancelForwarding, "ssh-cancel");

  /** Starts {@code ssh}, as the master at {@code socket} unless it uses the user's. */
  private SshTunnel(SshClient host, Login login, ControlSocket socket, HostPort target) {
    Optional<Path> shared = login == Login.SHARED ? host.config().findMaster() : Optional.empty();
    this.master = shared.map(ControlSocket::new).orElse(socket);
    this.isShared = shared.isPresent();
    this.target = target;
    List<String> options = isShared ? List.of() : master.masterOptions();
    this.ssh = host.start(login, options, "echo " + READY + "; exec cat");
    this.errors = ProcessOutput.of(ssh.getErrorStream());
  }

  /**
   * Opens a tunnel. Blocks until it accepts connections.
   *
   * @param target the address to which the host connects
   * @param port the local port, if it is free; 0 for any
   * @throws RuntimeFailure.Unavailable if the host cannot be reached
   */
  public static SshTunnel open(SshClient host, HostPort target, int port) {
    Path directory = ControlSocket.createDirectory();
    try {
      ControlSocket socket = ControlSocket.in(directory);
      var tunnel = new SshTunnel(host, Login.SEPARATE, socket, target);
      Optional<String> failure = tunnel.connect(port);
      if (failure.isPresent() && SshClient.isLoginRefused(tunnel.errors)) {
        tunnel = new SshTunnel(host, Login.SHARED, socket, target);
        failure = tunnel.connect(port);
      }
      if (failure.isPresent()) {
        throw new RuntimeFailure.Unavailable(failure.get(), Duration.ofSeconds(1));
      }
      return tunnel;
    } finally {
      // A tunnel's own master needs its socket only until the port is forwarded.
      TemporaryDirectory.delete(directory);
    }
  }

  /** Waits for the login and forwards a port. After a failure, closes and returns the reason. */
  private Optional<String> connect(int preferredPort) {
    Optional<String> failure;
    try {
      if (ProcessOutput.of(ssh.getInputStream()).await(READY, OPEN_TIMEOUT)) {
        // Another command may take a free port before ssh does.
        failure = forward(freePort(preferredPort));
        failure = failure.isEmpty() ? failure : forward(freePort(0));
      } else {
        errors.awaitEnd(Duration.ofSeconds(1));
        failure =
            Optional.of(
                SshMessages.summaryOf(errors.lines())
                    .orElse("ssh has not connected within " + OPEN_TIMEOUT.toSeconds() + " s"));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      failure = Optional.of("interrupted");
    }
    failure.ifPresent(_ -> close());
    return failure;
  }

  private Optional<String> forward(int local) throws InterruptedException {
    Optional<String> failure = request("forward", local);
    if (failure.isEmpty()) {
      port = local;
      if (isShared) {
        Runtime.getRuntime().addShutdownHook(cancellation);
      }
    }
    return failure;
  }

  /**
   * Sends a request for the forwarding of a port to the master. Returns the reason of a failure.
   */
  private Optional<String> request(String name, int local) throws InterruptedException {
    String forwarding = "127.0.0.1:" + local + ":" + target;
    Process client =
        SshClient.run(
            List.of(
                "-F",
                "/dev/null",
                "-S",
                master.argument(),
                "-O",
                name,
                "-L",
                forwarding,
                "master"));
    try {
      ProcessOutput problems = ProcessOutput.of(client.getErrorStream());
      problems.awaitEnd(REQUEST_TIMEOUT);
      return client.waitFor(Duration.ofSeconds(1)) && client.exitValue() == 0
          ? Optional.empty()
          : Optional.of(
              SshMessages.summaryOf(problems.lines())
                  .orElse("ssh has not forwarded port " + local));
    } finally {
      client.destroy();
    }
  }

  private static int freePort(int preferred) {
    try (var socket = new ServerSocket(preferred, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return socket.getLocalPort();
    } catch (IOException failed) {
      if (preferred != 0) {
        return freePort(0);
      }
      throw new UncheckedIOException("there is no free port for a tunnel: " + failed, failed);
    }
  }

  /** Returns the local port. */
  public int port() {
    return port;
  }

  /** Returns the local end, as {@code HOST:PORT}. */
  public String address() {
    return "127.0.0.1:" + port;
  }

  /** Tests if {@code ssh} still runs. */
  boolean isOpen() {
    return ssh.isAlive();
  }

  /** Returns the reason for which the host last failed to connect to the target. */
  public Optional<String> forwardingFailure() {
    return errors.lines().reversed().stream()
        .filter(line -> line.contains(OPEN_FAILED))
        .map(line -> line.substring(line.indexOf(OPEN_FAILED) + OPEN_FAILED.length()))
        .findFirst();
  }

  /**
   * Waits until {@code ssh} ends or the host fails to connect to the target, and returns whether
   * that has happened.
   */
  public boolean awaitFailure(Duration timeout) throws InterruptedException {
    return errors.await(OPEN_FAILED, timeout) || errors.hasEnded() || !isOpen();
  }

  /** Closes the tunnel, and waits briefly until its port is free. */
  public void closeAndAwaitEnd() {
    close();
    var _ = ssh.onExit().completeOnTimeout(ssh, 2, TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    try {
      if (Runtime.getRuntime().removeShutdownHook(cancellation)) {
        cancelForwarding();
      }
    } catch (IllegalStateException _) {
      // The JVM is shutting down, so the hook runs or has run.
    }
    ssh.destroy();
  }

  private void cancelForwarding() {
    try {
      var _ = request("cancel", port);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
