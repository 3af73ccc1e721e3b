package io.cusinart.cli.remote;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A loopback port that {@code ssh -L} forwards to an address. Thread-safe.
 *
 * <p>The remote command reads the standard input of {@code ssh}, so the tunnel ends with this
 * process even if that is killed.
 */
final class SshTunnel implements AutoCloseable {

  private static final String READY = "cusinart-tunnel-ready";
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(20);

  private final Process ssh;
  private final OutputTail errors;
  private final int port;

  private SshTunnel(Process ssh, int port) {
    this.ssh = ssh;
    this.errors = OutputTail.of(ssh.getErrorStream());
    this.port = port;
  }

  /**
   * Opens a tunnel. Blocks until it accepts connections.
   *
   * @param target the address to which the host connects
   * @param port the local port, if it is free; 0 for any
   * @throws RuntimeFailure.Unavailable if the host cannot be reached
   */
  static SshTunnel open(SshDestination host, HostPort target, int port) {
    int local = freePort(port);
    Process ssh =
        host.start(
            List.of("-o", "ExitOnForwardFailure=yes", "-L", "127.0.0.1:" + local + ":" + target),
            "echo " + READY + "; exec cat");
    var tunnel = new SshTunnel(ssh, local);
    try {
      if (OutputTail.of(ssh.getInputStream()).await(READY, OPEN_TIMEOUT)) {
        return tunnel;
      }
      tunnel.errors.awaitEnd(Duration.ofSeconds(1));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    tunnel.close();
    throw new RuntimeFailure.Unavailable(
        tunnel.errors.lastLineOr("ssh has not connected within " + OPEN_TIMEOUT.toSeconds() + " s"),
        Duration.ofSeconds(1));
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
  int port() {
    return port;
  }

  /** Returns the local end, as {@code HOST:PORT}. */
  String address() {
    return "127.0.0.1:" + port;
  }

  /** Tests if {@code ssh} still runs. */
  boolean isOpen() {
    return ssh.isAlive();
  }

  /** Returns the reason for which the host last failed to connect to the target. */
  Optional<String> forwardingFailure() {
    String prefix = "open failed: ";
    return errors.lines().reversed().stream()
        .filter(line -> line.contains(prefix))
        .map(line -> line.substring(line.indexOf(prefix) + prefix.length()))
        .findFirst();
  }

  @Override
  public void close() {
    ssh.destroy();
  }
}
