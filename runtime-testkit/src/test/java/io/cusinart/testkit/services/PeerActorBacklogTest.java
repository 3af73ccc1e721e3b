package io.cusinart.testkit.services;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Stages;
import io.cusinart.core.actors.PeerActor;
import io.cusinart.core.actors.ReplyTo;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer actors that are slower than their senders, on a simulated cluster. */
final class PeerActorBacklogTest {

  private static final String HALF_A_MIB = "x".repeat(512 << 10);

  sealed interface Message {}

  record Part(int number, String text) implements Message {}

  record Unanswered(ReplyTo<String> replyTo) implements Message {}

  record Fetch(ReplyTo<String> replyTo) implements Message {}

  /** Has a mailbox of 8 MiB, and holds up to 32 MiB for its peers. */
  private static final class Slow extends PeerActor<Message> {
    final List<Integer> parts = new ArrayList<>();
    final List<PeerId> downs = new ArrayList<>();
    Runnable onPart = () -> {};

    Slow(SimulatedNode node) {
      super("slow", Message.class);
      node.setMaxHeapBytes(128 << 20);
      start(node.services());
    }

    void sendParts(Slow to, int count, String text) {
      IntStream.range(0, count).forEach(i -> tell(to.self(), new Part(i, text)));
    }

    void work(Duration time) {
      var _ = Stages.join(ask(self(), Unanswered::new, time).exceptionally(_ -> ""));
    }

    @Override
    protected void receive(PeerId from, Message message) {
      switch (message) {
        case Part part -> {
          onPart.run();
          parts.add(part.number());
        }
        case Fetch fetch -> reply(fetch.replyTo(), HALF_A_MIB);
        case Unanswered _ -> {}
      }
    }

    @Override
    protected void onPeerDown(PeerId peer) {
      downs.add(peer);
    }
  }

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final Slow one = new Slow(cluster.node(1));
  private final Slow two = new Slow(cluster.node(2));
  private final Slow three = new Slow(cluster.node(3));

  @BeforeEach
  void awaitPeers() {
    cluster.advance(ofSeconds(1));
  }

  @Test
  void slowPeerGetsThreeMailboxesInOrderAndStaysUp() {
    two.onPart = () -> two.work(ofMillis(500));
    one.sendParts(two, 48, HALF_A_MIB);
    cluster.advance(ofSeconds(60));

    assertThat(two.parts).isEqualTo(IntStream.range(0, 48).boxed().toList());
    assertThat(one.downs).isEmpty();
  }

  @Test
  void handlerGetsRepliesWhileAnotherPeerFillsItsMailbox() {
    two.onPart = () -> Stages.join(two.ask(three.self(), Fetch::new, ofSeconds(5)));
    two.execute(() -> two.work(ofSeconds(2)));
    one.sendParts(two, 24, HALF_A_MIB);
    cluster.advance(ofSeconds(60));

    assertThat(two.parts).hasSize(24);
  }

  @Test
  void handlerGetsRepliesFromThePeerThatFillsItsMailbox() {
    two.onPart = () -> Stages.join(two.ask(one.self(), Fetch::new, ofSeconds(5)));
    one.sendParts(two, 48, HALF_A_MIB);
    cluster.advance(ofSeconds(60));
    assertThat(two.parts).isEqualTo(IntStream.range(0, 48).boxed().toList());

    one.sendParts(two, 7, HALF_A_MIB.repeat(7));
    cluster.advance(ofSeconds(60));
    assertThat(two.parts).hasSize(55);
    assertThat(one.downs).isEmpty();
  }

  @Test
  void peersCannotUseUpTheReserveForOwnMessages() {
    two.execute(() -> {
      two.work(ofSeconds(2));
      two.tell(two.self(), new Part(-1, ""));
    });
    one.sendParts(two, 3, HALF_A_MIB.repeat(7));
    three.sendParts(two, 3, HALF_A_MIB.repeat(7));
    cluster.advance(ofSeconds(60));

    assertThat(two.parts).hasSize(7);
  }

  @Test
  void backlogBeyondAQuarterOfTheHeapTakesTheSlowestPeerDownAndIsReported() {
    one.sendParts(two, 50, HALF_A_MIB);
    one.sendParts(three, 24, HALF_A_MIB);
    cluster.advance(ofSeconds(3));
    assertThat(one.peers()).doesNotContain(two.self());
    cluster.advance(ofSeconds(7));
    assertThat(one.peers()).contains(two.self());

    assertThat(one.downs).containsExactly(two.self());
    assertThat(two.downs).containsExactly(one.self());
    assertThat(three.parts).hasSize(24);
    assertThat(cluster.node(1).healthIssues())
        .singleElement()
        .extracting(HealthIssue::text)
        .asString()
        .contains("took node-2 down and dropped 24 MiB", "at most 32 MiB");
    cluster.advance(ofSeconds(30));
    assertThat(cluster.node(1).healthIssues()).isEmpty();
  }
}
