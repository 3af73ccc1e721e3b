package io.cusinart.core.transport;

import io.cusinart.core.services.PeerId;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import io.netty.buffer.ByteBuf;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;

/**
 * A worker's way to thin clients, to which it cannot connect. It sends a token on the client's
 * lease stream; the client connects and presents the token; then both ends use the socket as if the
 * worker had opened it. Thread-safe; never blocks.
 */
final class ReverseConnections implements StreamHandler {

  static final int MAGIC = 'V';

  /** Maximum number of unused tokens of one client. */
  static final int MAX_TOKENS = 128;

  /** A client with an open lease stream. */
  private record Client(
      PeerId id, Optional<PeerIdentity> identity, LongConsumer sendToken, Semaphore tokens) {}

  private record Request(Client client, CompletableFuture<RawSocket> socket) {}

  /** Created at its first use, because that delays a node's start. */
  private static final class Tokens {
    static final SecureRandom RANDOM = new SecureRandom();
  }

  private final Connector connector;
  private final AuditLog audit;
  private final Map<Long, Client> clients = new ConcurrentHashMap<>();
  private final Map<Long, Request> requests = new ConcurrentHashMap<>();

  ReverseConnections(Connector connector, AuditLog audit) {
    this.connector = connector;
    this.audit = audit;
  }

  /** Adds a client, or replaces its previous lease stream. */
  StreamManager.Registration register(
      PeerId id, Optional<PeerIdentity> identity, LongConsumer sendToken) {
    var client = new Client(id, identity, sendToken, new Semaphore(MAX_TOKENS));
    clients.put(id.incarnation(), client);
    return () -> {
      clients.remove(id.incarnation(), client);
      requests.values().stream()
          .filter(each -> each.client().equals(client))
          .forEach(each -> fail(each.socket(), id, "its lease stream has closed"));
    };
  }

  boolean reaches(long incarnation) {
    return clients.containsKey(incarnation);
  }

  /**
   * Asks a client for a socket, on which it then waits for an {@linkplain RawSocket#answer answer}.
   * Fails with a {@link NegotiationFailure}.
   */
  CompletableFuture<RawSocket> request(PeerId id, Duration timeout) {
    var socket = new CompletableFuture<RawSocket>();
    Client client = clients.get(id.incarnation());
    if (client == null) {
      fail(socket, id, "it has no lease stream to this node");
    } else if (!client.tokens().tryAcquire()) {
      fail(socket, id, MAX_TOKENS + " requests for a connection wait for it");
    } else {
      long token = Tokens.RANDOM.nextLong();
      requests.put(token, new Request(client, socket));
      var _ =
          socket.whenComplete((_, _) -> {
            requests.remove(token);
            client.tokens().release();
          });
      String late = "it has not connected within " + timeout.toMillis() + " ms";
      connector.unlessComplete(timeout, socket, () -> fail(socket, id, late));
      client.sendToken().accept(token);
    }
    return socket;
  }

  private static void fail(CompletableFuture<RawSocket> socket, PeerId client, String why) {
    socket.completeExceptionally(
        new NegotiationFailure(
            NegotiationFailure.Kind.UNREACHABLE,
            "no connection from client %s: %s".formatted(client, why)));
  }

  @Override
  public StreamListener accept(TransportStream stream, ByteBuf opening) {
    Request request = requests.get(SocketHandover.argumentOf(opening));
    if (request == null) {
      throw new StreamRejectedException("the token is unknown, was used, or has expired");
    }
    Optional<PeerIdentity> presented = stream.peerIdentity();
    if (!presented.equals(request.client().identity())) {
      String why = "its certificate is not that of the lease";
      audit.refused(
          presented.map(PeerIdentity::described).orElse("a peer") + " at " + stream.peer(),
          "a connection as client " + request.client().id(),
          why);
      throw new StreamRejectedException(why);
    }
    return new SocketHandover(socket -> {
      if (!request.socket().complete(socket)) {
        socket.close();
      }
    });
  }
}
