package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the services of real nodes, also while one is removed from the cluster and rejoins. */
@Tag("cluster")
@Timeout(120)
final class KernelServicesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  record Greet(String who) {}

  record Greeting(String text) {}

  private static final PeerProtocol<Greet, Greeting> PROTOCOL =
      PeerProtocol.of("greeting", RecordCodec.of(Greet.class), RecordCodec.of(Greeting.class));

  private static PeerClient<Greet, Greeting> greeter(Cusinart node) {
    return node.services()
        .peers()
        .register(
            PROTOCOL,
            PeerHandler.blocking((from, asked) ->
                new Greeting("%s to %s of %s".formatted(node.self().id(), asked.who(), from))));
  }

  private static List<String> greetAll(PeerClient<Greet, Greeting> client) {
    Map<PeerId, CompletionStage<Greeting>> replies = client.broadcast(new Greet("Ada"));
    return replies.values().stream()
        .map(each -> each.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS))
        .map(each -> each.handle((reply, failed) -> failed == null ? reply.text() : "" + failed))
        .map(each -> each.join())
        .sorted()
        .toList();
  }

  @Test
  void protocolWorksBetweenAllNodesAndAgainAfterOneWasRemovedAndRejoined() {
    try (LocalCluster cluster = Cusinart.local(3)) {
      List<PeerClient<Greet, Greeting>> clients =
          cluster.nodes().stream().map(KernelServicesTest::greeter).toList();
      assertThat(greetAll(clients.getFirst()))
          .containsExactly("local-2 to Ada of local-1", "local-3 to Ada of local-1");

      Cusinart removed = cluster.nodes().get(1);
      KernelServices services = removed.services();
      PeerId before = services.membership().now().self();
      var views = new CopyOnWriteArrayList<MembershipView>();
      try (var _ = services.membership().onChange(views::add)) {
        removed.running().down();

        await("another incarnation")
            .atMost(TIMEOUT)
            .until(() -> {
              MembershipView now = services.membership().now();
              return now.joined() && !now.self().equals(before) && now.others().size() == 2;
            });
      }

      assertThat(views).extracting(MembershipView::joined).startsWith(true).contains(false);
      await("greetings of all")
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            assertThat(greetAll(clients.getFirst()))
                .containsExactly("local-2 to Ada of local-1", "local-3 to Ada of local-1");
            assertThat(greetAll(clients.get(1)))
                .containsExactly("local-1 to Ada of local-2", "local-3 to Ada of local-2");
          });
      CompletionStage<Greeting> late = clients.getFirst().call(before, new Greet("Bob"));
      assertThat(late.toCompletableFuture())
          .failsWithin(Duration.ofSeconds(10))
          .withThrowableOfType(java.util.concurrent.ExecutionException.class)
          .withCauseInstanceOf(RuntimeFailure.Unavailable.class);
    }
  }
}
