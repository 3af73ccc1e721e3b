package io.cusinart.core.actors;

import io.cusinart.core.services.Scheduler;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the clients of an actor, and serves each on a virtual thread. Thread-safe. */
final class LineServer {

  private static final Logger LOG = LoggerFactory.getLogger(LineServer.class);
  private static final int MAX_CLIENTS = 1_024;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final String name;
  private final ServerSocket socket;
  private final AllowedAccounts accounts;
  private final Scheduler scheduler;
  private final Consumer<LineConnection> session;
  private final Set<LineConnection> clients = ConcurrentHashMap.newKeySet();
  private final Semaphore lingering = new Semaphore(MAX_CLIENTS);

  LineServer(
      String name,
      ServerSocket socket,
      AllowedAccounts accounts,
      Scheduler scheduler,
      Consumer<LineConnection> session) {
    this.name = name;
    this.socket = socket;
    this.accounts = accounts;
    this.scheduler = scheduler;
    this.session = session;
  }

  InetSocketAddress address() {
    return new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort());
  }

  void start() {
    scheduler.execute(this::acceptAll);
  }

  private void acceptAll() {
    try {
      while (!socket.isClosed()) {
        Socket accepted = socket.accept();
        var client = new LineSocket(accepted, scheduler, lingering);
        if (clients.size() < MAX_CLIENTS) {
          clients.add(client);
          scheduler.execute(() -> serve(client, accepted));
        } else {
          client.send(
              "ERROR this node has %s clients, its limit; try another".formatted(MAX_CLIENTS));
          client.close();
        }
      }
    } catch (IOException failed) {
      if (!socket.isClosed()) {
        LOG.warn("The actor [{}] cannot accept a client: {}", name, failed.getMessage());
        var _ = scheduler.after(RETRY_DELAY, this::acceptAll);
      }
    }
  }

  private void serve(LineConnection client, Socket accepted) {
    try {
      Optional<String> refusal =
          accounts.appliesTo(address()) ? accounts.refusalOf(accepted) : Optional.empty();
      if (refusal.isPresent()) {
        client.send("ERROR " + refusal.get());
      } else if (!socket.isClosed()) {
        session.accept(client);
      }
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError failure) {
      if (!socket.isClosed()) {
        LOG.error("The actor [{}] failed to serve a client, and disconnects it", name, failure);
      }
    } finally {
      clients.remove(client);
      client.close();
    }
  }

  void close() {
    try {
      socket.close();
    } catch (IOException failed) {
      LOG.debug("The port of the actor [{}] cannot be closed", name, failed);
    }
    clients.forEach(LineConnection::close);
  }
}
