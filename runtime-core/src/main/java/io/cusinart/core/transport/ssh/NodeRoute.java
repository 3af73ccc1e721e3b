package io.cusinart.core.transport.ssh;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The route to one member on a host with SSH: direct if its port accepts connections, and otherwise
 * a tunnel. Thread-safe; a host that is slow delays no other route.
 */
public final class NodeRoute {

  /** A firewall that drops packets delays each command by this time. */
  private static final int PROBE_MILLIS = 300;

  /** The time after which a direct route is probed again, because this machine may have moved. */
  private static final Duration DIRECT_TIME = Duration.ofSeconds(30);

  private final SshClient host;
  private final String address;
  private volatile @Nullable SshTunnel tunnel;

  // Guarded by this object.
  private long directUntil = System.nanoTime();

  /** The port of the last tunnel, which the next one takes so that its clients can reconnect. */
  private int port;

  /** Creates the route to the node port at this address. Opens nothing yet. */
  public NodeRoute(SshClient host, String address) {
    this.host = host;
    this.address = address;
  }

  /** Tests if a port accepts connections. */
  public static boolean accepts(String address) {
    HostPort node = HostPort.of(address);
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(node.host(), node.port()), PROBE_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Returns the address to connect to.
   *
   * @throws RuntimeFailure.Unavailable if it needs a tunnel, and SSH fails
   */
  public synchronized String open() {
    SshTunnel present = tunnel;
    if (present != null) {
      return present.isOpen() ? present.address() : openTunnel();
    }
    if (System.nanoTime() - directUntil >= 0) {
      if (!accepts(address)) {
        return openTunnel();
      }
      directUntil = System.nanoTime() + DIRECT_TIME.toNanos();
    }
    return address;
  }

  /** Replaces the route by a new tunnel, and returns its address. */
  public synchronized String openTunnel() {
    close();
    SshTunnel opened = SshTunnel.open(host, HostPort.of(address), port);
    port = opened.port();
    directUntil = System.nanoTime();
    tunnel = opened;
    return opened.address();
  }

  /** Returns the tunnel; empty if the route is direct or closed. */
  public Optional<SshTunnel> tunnel() {
    return Optional.ofNullable(tunnel);
  }

  /** Closes the tunnel, if there is one. The route may be opened again. */
  public void close() {
    tunnel().ifPresent(SshTunnel::close);
    tunnel = null;
  }
}
