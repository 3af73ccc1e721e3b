package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Gossip;
import org.apache.pekko.cluster.GossipEnvelope;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.UniqueAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** A restarted node receives gossip for its predecessor as soon as it has bound its port. */
@Tag("cluster")
@Tag("slow")
final class GossipDuringStartTest {
  private final List<ActorSystem> systems = new ArrayList<>();

  /** Delays the start of Pekko's cluster extension, which creates it, while gossip arrives. */
  public static final class WaitForGossip extends JoinConfigCompatChecker {
    public WaitForGossip() {
      await()
          .during(Duration.ofSeconds(1))
          .atMost(Duration.ofMinutes(1))
          .until(WaitForGossip::isGossipBeingDecoded);
    }

    private static boolean isGossipBeingDecoded() {
      return Thread.getAllStackTraces().values().stream()
          .flatMap(Arrays::stream)
          .anyMatch(frame -> frame.getMethodName().equals("deserializeGossipEnvelope"));
    }

    @Override
    public Seq<String> requiredKeys() {
      return CollectionConverters.asScala(List.<String>of()).toSeq();
    }

    @Override
    public ConfigValidation check(Config joining, Config own) {
      return exists(requiredKeys(), joining);
    }
  }

  @AfterEach
  void terminateAll() throws Exception {
    for (ActorSystem system : systems) {
      terminate(system);
    }
  }

  @Test
  void nodeWithTwoProcessorsStartsWhileSeveralMembersSendGossip() throws Exception {
    ActorSystem predecessor = start(0, "");
    Address address = Cluster.get(predecessor).selfAddress();
    for (int member = 0; member < 3; member++) {
      startGossiping(address);
    }
    terminate(predecessor);

    ActorSystem restarted =
        start(
            address.getPort().orElseThrow(),
            """
            pekko.actor.default-dispatcher.fork-join-executor.parallelism-max = 2
            pekko.cluster.configuration-compatibility-check.checkers.delay = "%s"
            """
                .formatted(WaitForGossip.class.getName()));

    assertThat(Cluster.get(restarted).isTerminated()).isFalse();
  }

  private void startGossiping(Address receiver) {
    ActorSystem member =
        start(
            0,
            """
            pekko.remote.artery.advanced {
              outbound-restart-backoff = 50ms
              handshake-retry-interval = 50ms
              inject-handshake-interval = 50ms
            }
            """);
    UniqueAddress self = Cluster.get(member).selfUniqueAddress();
    var daemon = member.actorSelection(receiver + "/system/cluster/core/daemon");
    Runnable send =
        () -> daemon.tell(GossipEnvelope.apply(self, self, Gossip.empty()), ActorRef.noSender());
    member
        .scheduler()
        .scheduleWithFixedDelay(Duration.ZERO, Duration.ofMillis(50), send, member.dispatcher());
  }

  private ActorSystem start(int port, String settings) {
    String address = "pekko.remote.artery.canonical { hostname = 127.0.0.1, port = " + port + " }";
    Config config =
        ConfigFactory.parseString(settings + address)
            .withFallback(ConfigFactory.parseResources("cusinart-node.conf"));
    ActorSystem system = ActorSystem.create("restart", ConfigFactory.load(config));
    systems.add(system);
    return system;
  }

  private static void terminate(ActorSystem system) throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(1, TimeUnit.MINUTES);
  }
}
