package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.Option;
import scala.collection.immutable.IndexedSeq;
import scala.jdk.javaapi.CollectionConverters;

/** Tests which members of a real cluster the strategy offers to its policy. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class TableAllocationStrategyTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  private static Cluster clusterOf(Cusinart node) {
    return Cluster.get(ActorAccess.of(node.services()).actors());
  }

  /** Returns an actor of the other member. This also completes Artery's handshake with it. */
  private static ActorRef actorOn(Cluster other, Cluster from) {
    var selection = from.system().actorSelection(other.selfAddress() + "/user");
    return selection.resolveOne(SOON).toCompletableFuture().join();
  }

  /** Has a client quarantine the subject, and returns when the first worker has removed it. */
  private static void quarantineByAClient(Cusinart first, Cluster subject) {
    Cluster seed = clusterOf(first);
    var settings = NodeSettings.defaults().withName("client").asClient();
    try (Cusinart client = Cusinart.start(settings.withSeeds(List.of(first.self().address())))) {
      Cluster observer = clusterOf(client);
      UniqueAddress removed = observer.selfUniqueAddress();
      var _ = actorOn(subject, observer);
      ((RemoteActorRefProvider) observer.system().provider())
          .quarantine(
              subject.selfAddress(),
              Option.apply(subject.selfUniqueAddress().longUid()),
              "asked for by a test");
      await().atMost(SOON).until(() -> !seed.state().getUnreachable().isEmpty());

      seed.down(removed.address());
      await()
          .atMost(SOON)
          .until(
              () -> !seed.state().members().exists(each -> each.uniqueAddress().equals(removed)));
    }
  }

  @Test
  void workerReceivesItsShardsAfterTheRemovalOfAClientThatQuarantinedIt() {
    try (LocalCluster cluster = Cusinart.local(2)) {
      Cluster coordinator = clusterOf(cluster.nodes().getFirst());
      Cusinart owner = cluster.nodes().getLast();
      quarantineByAClient(cluster.nodes().getFirst(), clusterOf(owner));
      ActorRef ownRegion = actorOn(coordinator, coordinator);
      ActorRef ownersRegion = actorOn(clusterOf(owner), coordinator);
      IndexedSeq<String> none = CollectionConverters.asScala(List.<String>of()).toIndexedSeq();
      var policy = new AllocationPolicy(_ -> Optional.of(owner.self().id()), _ -> true);

      var chosen =
          new TableAllocationStrategy(policy, coordinator)
              .allocateShard(ownRegion, "0", Map.of(ownRegion, none, ownersRegion, none));

      assertThat(chosen.value().get().get()).isEqualTo(ownersRegion);
    }
  }
}
