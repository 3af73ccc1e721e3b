package io.cusinart.core.console;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.DiskFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the console of a node at a Unix domain socket. Thread-safe.
 *
 * <p>Each client has its own virtual thread, so that a slow client does not delay the others, and
 * every read and write has a deadline. Only the user that runs the node is served; other users are
 * rejected even if the permissions of socket and directory would let them in.
 */
public final class ConsoleServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

  /**
   * Maximum number of concurrent clients. Further clients are rejected with a message, and beyond
   * twice this number without one.
   */
  static final int MAX_CLIENTS = 32;

  /**
   * Pause after a failed accept, which would otherwise be repeated immediately, for example while
   * the process has no free file descriptors.
   */
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final ServerSocketChannel listening;
  private final Path socket;
  private final UserPrincipal owner;
  private final CommandHandler handler;
  private final Timeouts timeouts;
  private final ChannelTimeout channelTimeout = new ChannelTimeout();
  private final Set<SocketChannel> clients = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread acceptor =
      Thread.ofVirtual().name("cusinart-console").unstarted(this::accept);

  /** Carries out command lines. Called by several threads at once; may block. */
  @FunctionalInterface
  public interface CommandHandler {

    /** Carries out {@code line} for the user {@code who} and returns the reply. */
    ConfigurationView answer(String line, String who);
  }

  /**
   * Time limits for clients.
   *
   * @param idle between two commands
   * @param line from the first byte of a command to its end
   * @param write until the client has read a reply
   */
  record Timeouts(Duration idle, Duration line, Duration write) {

    static final Timeouts DEFAULT =
        new Timeouts(Duration.ofMinutes(1), Duration.ofSeconds(10), Duration.ofSeconds(10));
  }

  private ConsoleServer(
      ServerSocketChannel listening,
      Path socket,
      UserPrincipal owner,
      CommandHandler handler,
      Timeouts timeouts) {
    this.listening = listening;
    this.socket = socket;
    this.owner = owner;
    this.handler = handler;
    this.timeouts = timeouts;
  }

  /**
   * Starts to listen at {@code console.sock} in this directory, which is created if it is missing.
   * Blocks briefly.
   *
   * @throws RuntimeFailure.Invalid if other users may enter the directory, or another node listens
   *     there
   * @throws UncheckedIOException if the socket cannot be created
   */
  public static ConsoleServer start(Path directory, CommandHandler handler) {
    return start(directory, handler, Timeouts.DEFAULT);
  }

  static ConsoleServer start(Path directory, CommandHandler handler, Timeouts timeouts) {
    Path socket = ConsoleSocket.in(directory);
    ConsoleSocket.prepare(directory);
    return listen(socket, handler, timeouts);
  }

  /**
   * Starts to listen at this socket, whose directory other users may enter; they are rejected by
   * their credentials. Fails like {@link #start(Path, CommandHandler)}.
   */
  public static ConsoleServer startAt(Path socket, CommandHandler handler) {
    return listen(socket, handler, Timeouts.DEFAULT);
  }

  private static ConsoleServer listen(Path socket, CommandHandler handler, Timeouts timeouts) {
    try {
      return listenIfSpace(socket, handler, timeouts);
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "the console cannot listen at %s (%s)".formatted(socket, failed.getMessage()), failed);
    }
  }

  /** Returns a server without a socket on a full disk, which must not keep a node from starting. */
  private static ConsoleServer listenIfSpace(Path socket, CommandHandler handler, Timeouts timeouts)
      throws IOException {
    try {
      ServerSocketChannel listening = ConsoleSocket.listen(socket);
      UserPrincipal owner = Files.getOwner(socket, LinkOption.NOFOLLOW_LINKS);
      var server = new ConsoleServer(listening, socket, owner, handler, timeouts);
      server.acceptor.start();
      return server;
    } catch (IOException failed) {
      if (!DiskFailure.lacksSpace(failed)) {
        throw failed;
      }
      Path directory = socket.resolveSibling(".").normalize();
      LOG.warn(
          "The console [{}] is not available until the next start: {}",
          socket,
          DiskFailure.of(failed, directory).text());
      return new ConsoleServer(
          ServerSocketChannel.open(), socket, Files.getOwner(directory), handler, timeouts);
    }
  }

  /** Returns the path of the socket. */
  public Path socket() {
    return socket;
  }

  private void accept() {
    while (listening.isOpen()) {
      try {
        SocketChannel client = listening.accept();
        Thread.ofVirtual().name("cusinart-console-client").start(() -> serve(client));
      } catch (IOException failed) {
        if (listening.isOpen()) {
          LOG.warn("Accepting a client of the console failed", failed);
          pauseAfterFailure();
        }
      }
    }
  }

  private void pauseAfterFailure() {
    try {
      var _ = closed.await(ACCEPT_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve(SocketChannel client) {
    try (client) {
      clients.add(client);
      var wire = new ConsoleWire(client, channelTimeout);
      String who = client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
      Optional<String> refusal = refusal(client);
      if (refusal.isEmpty()) {
        serveCommands(wire, who);
      } else if (clients.size() <= 2 * MAX_CLIENTS) {
        LOG.warn("The console rejected user [{}]: {}", who, refusal.get());
        reject(wire, refusal.get());
      }
    } catch (IOException ended) {
      LOG.debug("A client of the console disconnected or exceeded a time limit", ended);
    } finally {
      clients.remove(client);
    }
  }

  private Optional<String> refusal(SocketChannel client) throws IOException {
    if (!client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().equals(owner)) {
      return Optional.of(
          "only the user %s, who runs the node, may use its console".formatted(owner.getName()));
    }
    return clients.size() > MAX_CLIENTS
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "%d clients are connected to the console, which is the limit; try again later",
                MAX_CLIENTS))
        : Optional.empty();
  }

  /**
   * Rejects a client after reading its first line: closing a socket that has unread input would
   * discard the reply.
   */
  private void reject(ConsoleWire wire, String why) throws IOException {
    if (wire.readLine(timeouts.line(), timeouts.line()).isPresent()) {
      wire.write(ConfigurationView.refused(why), timeouts.write());
    }
  }

  private void serveCommands(ConsoleWire wire, String who) throws IOException {
    while (true) {
      Optional<ConsoleWire.Line> line = wire.readLine(timeouts.idle(), timeouts.line());
      if (line.isEmpty()) {
        return;
      }
      wire.write(
          line.get()
              .text()
              .map(text -> handleCommand(text, who))
              .orElse(
                  ConfigurationView.refused(
                      String.format(
                          Locale.ROOT,
                          "a command may have at most %d bytes; this one was longer",
                          ConsoleWire.MAX_LINE_BYTES))),
          timeouts.write());
    }
  }

  private ConfigurationView handleCommand(String line, String who) {
    try {
      return handler.answer(line, who);
    } catch (RuntimeException broken) { // a failed command must not end the connection
      LOG.error("A console command failed", broken);
      return ConfigurationView.refused(
          "the command failed (%s); see the node's log".formatted(broken));
    }
  }

  /** Disconnects all clients and removes the socket. May be called more than once. */
  @Override
  public void close() {
    if (!listening.isOpen()) {
      return;
    }
    closed.countDown();
    try {
      listening.close();
      Files.deleteIfExists(socket);
      for (SocketChannel client : clients) {
        client.close();
      }
    } catch (IOException failed) {
      LOG.warn("The console was not closed cleanly", failed);
    }
    channelTimeout.close();
    awaitAcceptor();
  }

  /** The JDK closes the socket's file descriptor only when the acceptor has left {@code accept}. */
  private void awaitAcceptor() {
    try {
      if (acceptor.isAlive()) {
        var _ = acceptor.join(CLOSE_TIMEOUT);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
