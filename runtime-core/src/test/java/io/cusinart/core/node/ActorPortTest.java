package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** Fails if the internals of Pekko that release a port change. */
final class ActorPortTest {

  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void portIsFreeBeforeItsActorSystemHasTerminated() throws Exception {
    var config =
        ConfigFactory.parseString(
            """
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            """);
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "stuck", config);
    try {
      int port = system.address().getPort().orElseThrow();
      assertThat(isFree(port)).isFalse();

      ActorPort.release(system);
      ActorPort.release(system);

      await().atMost(Duration.ofSeconds(30)).until(() -> isFree(port));
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }
}
