package io.cusinart.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Finds free TCP ports at 127.0.0.1. Thread-safe. */
public final class FreePorts {

  // The range of ports ends below 32768, because Linux assigns higher ones to outgoing connections,
  // which could then occupy the port of a node that is down.
  private static final int FIRST = 20_000;
  private static final int LAST = 32_767;
  private static final int MAX_PORTS = 1_000;
  private static final int ATTEMPTS_PER_PORT = 100;

  private FreePorts() {}

  /**
   * Returns distinct ports between 20000 and 32767 that are free at the moment. They are not
   * reserved.
   *
   * @param count 0 to 1000
   * @throws ProcessFailure if there are too few free ports
   */
  public static List<Integer> pick(int count) {
    if (count < 0 || count > MAX_PORTS) {
      throw new IllegalArgumentException(
          "count must be 0 to %d but is %d".formatted(MAX_PORTS, count));
    }
    // The sockets stay open until all ports are found, which ensures that the ports are distinct.
    List<ServerSocket> held = new ArrayList<>();
    try {
      for (int i = 0; i < count * ATTEMPTS_PER_PORT && held.size() < count; i++) {
        ServerSocket socket = bind(ThreadLocalRandom.current().nextInt(FIRST, LAST + 1));
        if (socket != null) {
          held.add(socket);
        }
      }
      if (held.size() < count) {
        throw new ProcessFailure(
            "found only %d of %d free ports from %d to %d; stop processes that listen there"
                .formatted(held.size(), count, FIRST, LAST));
      }
      return held.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      held.forEach(FreePorts::close);
    }
  }

  private static @Nullable ServerSocket bind(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"));
    } catch (IOException _) {
      return null; // the port is taken
    }
  }

  private static void close(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new ProcessFailure("cannot close port " + socket.getLocalPort(), e);
    }
  }
}
