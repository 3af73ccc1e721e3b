package io.cusinart.core.transport.artery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeId;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.testkit.certificates.NodeCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fails if the internals of Pekko change with which the limiter closes a connection. */
@Tag("cluster")
@Timeout(180)
final class ArteryHandshakeLimiterTest {

  private static final String HOST = "127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(60);

  /** More than may be pending, so that the test need not wait for the limiter's timeout. */
  private static final int CONNECTIONS = 80;

  private final List<ActorSystem> systems = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket each : sockets) {
      each.close();
    }
    systems.forEach(ActorSystem::terminate);
    systems.forEach(each -> each.getWhenTerminated().toCompletableFuture().join());
  }

  /** Starts an actor system in which no timeout of Pekko closes a connection. */
  private ActorSystem start(TlsIdentity identity) {
    var config =
        ConfigFactory.parseString(
            """
            pekko.loglevel = OFF
            pekko.actor.provider = remote
            pekko.io.tcp.register-timeout = 1h
            pekko.stream.materializer.subscription-timeout.timeout = 1h
            pekko.remote.artery { transport = tls-tcp, canonical { hostname = "%s", port = 0 } }
            """
                .formatted(HOST));
    systems.add(
        ActorSystem.create(
            "limited", ArteryTls.setup(Optional.of(identity), new AuditLog(), config)));
    return systems.getLast();
  }

  private static boolean isClosedByPeer(Socket socket) throws IOException {
    socket.setSoTimeout(Math.toIntExact(SOON.toMillis()));
    try {
      var _ = socket.getInputStream().readAllBytes();
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    } catch (SocketException _) {
      return true;
    }
  }

  @Test
  void connectionWithoutAHandshakeIsClosedAndAMemberIsStillAccepted(@TempDir Path directory)
      throws IOException {
    new NodeCertificates(directory).issue("a", HOST);
    TlsIdentity identity = TlsIdentity.of(new NodeId("a"), directory, InstantSource.system());
    Address server = ((ExtendedActorSystem) start(identity)).provider().getDefaultAddress();

    for (int i = 0; i < CONNECTIONS; i++) {
      sockets.add(new Socket(InetAddress.ofLiteral(HOST), server.getPort().orElseThrow()));
    }
    assertThat(isClosedByPeer(sockets.getFirst())).isTrue();

    // Fails if all connections are closed, because the limiter cannot find their actors.
    ActorSystem member = start(identity);
    ActorRef found =
        await()
            .atMost(SOON)
            .ignoreExceptions()
            .until(
                () ->
                    member
                        .actorSelection(server + "/user")
                        .resolveOne(Duration.ofSeconds(10))
                        .toCompletableFuture()
                        .join(),
                _ -> true);
    assertThat(found.path().address()).isEqualTo(server);
  }
}
