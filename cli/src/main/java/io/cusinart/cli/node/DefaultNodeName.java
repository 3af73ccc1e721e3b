package io.cusinart.cli.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/** Names for nodes that run a server, made of the host's name and the server's port. Stateless. */
final class DefaultNodeName {

  private static final int MAX_HOST_CHARS = 40;

  private DefaultNodeName() {}

  /** Returns the name of a node; with port 0, it has the number of this process instead. */
  static String of(String server, int port) {
    long number = port == 0 ? ProcessHandle.current().pid() : port;
    return String.format(
        Locale.ROOT, "%s-%s-%d", server, hostName().replaceAll("[^A-Za-z0-9._-]", "-"), number);
  }

  private static String hostName() {
    try {
      String host = InetAddress.getLocalHost().getHostName();
      return host.substring(0, Math.min(MAX_HOST_CHARS, host.length()));
    } catch (UnknownHostException _) {
      return "here";
    }
  }
}
