package io.cusinart.process.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Forwards connections to a port, each over the link that belongs to its client. Thread-safe. */
final class ForwardingListener {

  private final InetSocketAddress target;
  private final InetSocketAddress address;
  private final Predicate<Socket> admits;
  private final IntFunction<Links> links;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile Listening listening;

  /** The links of a connection in its two directions. */
  record Links(NetworkLink toServer, NetworkLink toClient) {}

  private record Listening(ServerSocket socket, Thread acceptor) {}

  /**
   * Starts to accept connections.
   *
   * @param port the port to listen at; 0 for a free one
   * @param admits tests if an accepted connection may be forwarded
   * @param links returns the link of a connection, given the port of its client
   */
  ForwardingListener(
      InetSocketAddress target, int port, Predicate<Socket> admits, IntFunction<Links> links) {
    this.target = target;
    this.admits = admits;
    this.links = links;
    try {
      this.listening = listen(port);
    } catch (IOException e) {
      throw new UncheckedIOException("a relay to " + target + " cannot listen", e);
    }
    this.address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), listening.socket().getLocalPort());
  }

  InetSocketAddress address() {
    return address;
  }

  /** Resets all connections. */
  void cut() {
    sockets.forEach(ForwardingListener::reset);
    sockets.clear();
  }

  /**
   * Stops listening, so that new connections are refused. Blocks until the socket is closed by the
   * operating system, which accepts connections as long as a thread is in {@code accept}. May be
   * called more than once.
   */
  void refuse() {
    try {
      listening.socket().close();
    } catch (IOException e) {
      throw new UncheckedIOException("a relay cannot close its port", e);
    }
    awaitEnd(listening.acceptor());
  }

  private static void awaitEnd(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts to listen again, at the same port. */
  void accept() {
    try {
      listening = listen(address.getPort());
    } catch (IOException e) {
      throw new UncheckedIOException("a relay cannot listen again at " + address, e);
    }
  }

  private Listening listen(int port) throws IOException {
    var socket = new ServerSocket();
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return new Listening(socket, Thread.ofVirtual().name("relay").start(() -> acceptAll(socket)));
  }

  private void acceptAll(ServerSocket socket) {
    try {
      while (true) {
        Socket client = socket.accept();
        if (!admits.test(client)) {
          reset(client);
          continue;
        }
        sockets.add(client);
        Links both = links.apply(client.getPort());
        var server = new Socket();
        sockets.add(server);
        try {
          // Nagle's algorithm would delay small messages by up to 40 ms.
          client.setTcpNoDelay(true);
          server.setTcpNoDelay(true);
          server.connect(target, 5_000);
          startForwarding(client, server, both.toServer());
          startForwarding(server, client, both.toClient());
        } catch (IOException unreachable) {
          drop(client);
          drop(server);
        }
      }
    } catch (IOException closed) {
      // The port was closed on purpose to refuse connections.
    }
  }

  private void startForwarding(Socket from, Socket to, NetworkLink link) {
    Thread.ofVirtual().name("relay").start(() -> forward(from, to, link));
  }

  private void forward(Socket from, Socket to, NetworkLink link) {
    byte[] buffer = new byte[64 * 1_024];
    try {
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        link.awaitPassage();
        to.getOutputStream().write(buffer, 0, count);
      }
      link.awaitPassage();
      to.shutdownOutput();
    } catch (IOException broken) {
      link.awaitPassage(); // the reset has to pass the link like data
      drop(from);
      drop(to);
    }
  }

  private void drop(Socket socket) {
    reset(socket);
    sockets.remove(socket);
  }

  private static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
      socket.close();
    } catch (IOException gone) {
      // Ignored, because the socket is already closed.
    }
  }
}
