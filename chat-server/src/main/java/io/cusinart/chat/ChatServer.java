package io.cusinart.chat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.chat.clients.ClientAcceptor;
import io.cusinart.chat.clients.ClientConnections;
import io.cusinart.chat.room.Server;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.transport.artery.PekkoClassLoader;
import io.cusinart.http.internal.ClientPort;
import java.security.SecureRandom;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A chat server on a node. All chat servers of a cluster share one room, which users enter with any
 * program that sends lines over TCP. Thread-safe.
 *
 * <p>Its actors have an actor system of their own. When the cluster removes the node and the node
 * rejoins as another incarnation, the users stay connected.
 */
public final class ChatServer implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 3;

  private final ClientConnections connections;
  private final ClientAcceptor acceptor;
  private final ActorSystem<ChatRoom.Command> actors;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicReference<Runnable> nodeRegistration = new AtomicReference<>(() -> {});
  private final int port;
  private final OptionalInt tlsPort;

  private ChatServer(KernelServices node, ChatSettings settings, ChatLog log) {
    requireCertificate(node, settings);
    ClientPort clients = ClientPort.of(node, "chat");
    this.connections = new ClientConnections(settings.mostUnread());
    var self =
        new Server(new SecureRandom().nextLong(), node.membership().now().self().id().value());
    this.actors =
        ActorSystem.create(
            ChatRoom.create(new ChatRoom.ChatContext(node, self, settings, connections, log)),
            "cusinart-chat",
            BootstrapSetup.create(loadActorConfig())
                .withClassloader(
                    PekkoClassLoader.of(Thread.currentThread().getContextClassLoader())));
    this.acceptor =
        new ClientAcceptor(
            connections,
            new ClientAcceptor.Limits(
                settings.mostUnread(),
                settings.lines().mostBytes(),
                settings.connections().most(),
                settings.connections().perAddress()),
            client -> actors.tell(new ChatRoom.ClientConnected(client)),
            log::out,
            clients);
    askAndAwait(ChatRoom.AwaitSync::new);
    if (actors.getWhenTerminated().toCompletableFuture().isDone()) {
      close();
      throw new RuntimeFailure.Invalid(
          "node %s has a chat server already; close it first".formatted(self.name()));
    }
    try {
      this.port = acceptor.listen(settings.host(), settings.port());
      this.tlsPort =
          settings.tls().enabled()
              ? OptionalInt.of(
                  acceptor.listenWithTls(
                      settings.host(), settings.tls().port(), () -> createEngine(node)))
              : OptionalInt.empty();
    } catch (RuntimeFailure.Invalid notBound) {
      close();
      throw notBound;
    }
  }

  /**
   * Starts a chat server on this node, which must be a worker. Blocks until it knows the users of
   * the other servers, for three seconds at most.
   *
   * @throws RuntimeFailure.Invalid if the node has a chat server already, a port cannot be bound,
   *     or TLS is enabled and the node has no certificate
   */
  public static ChatServer start(Cusinart node, ChatSettings settings, ChatLog log) {
    KernelServices services = node.services();
    var server = new ChatServer(services, settings, log);
    server.nodeRegistration.set(services.beforeLeaving(server::close)::close);
    return server;
  }

  /** Loads the configuration of the actor system, which is in no cluster. */
  private static Config loadActorConfig() {
    return ConfigFactory.parseResources(ChatServer.class.getClassLoader(), "cusinart-chat.conf")
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  private static void requireCertificate(KernelServices node, ChatSettings settings) {
    if (settings.tls().enabled() && node.newServerTls().isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "cusinart.chat.tls needs a certificate: make one with `cusinart ca`, and name it with --tls DIR");
    }
  }

  /** Creates an engine that asks for no client certificate, because users have none. */
  private static SSLEngine createEngine(KernelServices node) {
    SSLEngine engine = node.newServerTls().orElseThrow();
    engine.setNeedClientAuth(false);
    return engine;
  }

  void setMaxConnections(int limit) {
    acceptor.setMaxConnections(limit);
  }

  /** Returns the port for users. */
  public int port() {
    return port;
  }

  /** Returns the port for users with TLS, if it is enabled. */
  public OptionalInt tlsPort() {
    return tlsPort;
  }

  /**
   * Tells the users and the other servers that this one closes, and closes all connections. Blocks
   * for five seconds at most. Called by the node when that is closed; further calls do nothing.
   */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    nodeRegistration.get().run();
    acceptor.close();
    askAndAwait(ChatRoom.Close::new);
    actors.terminate();
    connections.close();
  }

  /** Waits for the reply for three seconds, because other servers may not respond. */
  private void askAndAwait(Function<CompletableFuture<Void>, ChatRoom.Command> command) {
    var reply = new CompletableFuture<Void>();
    actors.tell(command.apply(reply));
    try {
      CompletableFuture.anyOf(reply, actors.getWhenTerminated().toCompletableFuture())
          .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      reply.cancel(false);
    }
  }
}
