package io.cusinart.core.support;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * Keeps a server from taking the clients of another program. On macOS and BSD, a loopback address
 * can be bound although that program listens at the same port of all addresses. Linux refuses this
 * itself. Stateless; methods block briefly.
 */
public final class SharedPorts {
  private static final boolean ON_LINUX = System.getProperty("os.name", "").equals("Linux");
  private static final int TIMEOUT_MILLIS = 200;

  private SharedPorts() {}

  /** Tests if a bind of this address could succeed although another program serves it. */
  public static boolean isShared(InetSocketAddress address) {
    return !ON_LINUX && isServed(address);
  }

  /**
   * Checks an address that is about to be bound.
   *
   * @throws RuntimeFailure.Invalid if it {@linkplain #isShared is shared}
   */
  public static void requireUnshared(String host, int port) {
    if (!ON_LINUX && isServed(new InetSocketAddress(host, port))) {
      throw new RuntimeFailure.Invalid(
          "cannot listen on %s:%s, because another program serves that port; stop it, or choose another port"
              .formatted(host, port));
    }
  }

  static boolean isServed(InetSocketAddress address) {
    if (address.getPort() == 0
        || address.isUnresolved()
        || !address.getAddress().isLoopbackAddress()) {
      return false;
    }
    try (var socket = new Socket()) {
      socket.connect(address, TIMEOUT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
