package io.cusinart.testkit.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.actors.PeerActor;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The order and the losses of peer actors' messages, under faults that are drawn from a seed. */
final class PeerActorFaultsTest {

  /** A message, numbered from 1 since the {@code onPeerUp} that its sender counts as this round. */
  record Numbered(int round, int number) {}

  /** Collects violations, because the runtime would only log a handler's failed assertion. */
  private static final class Checker extends PeerActor<Numbered> {
    final Map<PeerId, Numbered> sent = new HashMap<>();
    final Map<PeerId, Numbered> received = new HashMap<>();
    private final Map<PeerId, Integer> latestRounds = new HashMap<>();
    private final List<String> violations;

    /** Messages to oneself continue without a gap when the node rejoins. */
    private Numbered sentToSelf = new Numbered(1, 0);

    private int receivedFromSelf;
    private int rounds;

    Checker(KernelServices node, List<String> violations) {
      super("checker", Numbered.class);
      this.violations = violations;
      start(node);
    }

    void tellNext(PeerId peer) {
      Numbered last = Objects.requireNonNull(sent.get(peer));
      var next = new Numbered(last.round(), last.number() + 1);
      sent.put(peer, next);
      if (peer.equals(self())) {
        sentToSelf = next;
      }
      tell(peer, next);
    }

    private void check(boolean holds, String event) {
      if (!holds) {
        violations.add(self() + ": " + event);
      }
    }

    @Override
    protected void onPeerUp(PeerId peer) {
      Numbered first = peer.equals(self()) ? sentToSelf : new Numbered(++rounds, 0);
      check(sent.put(peer, first) == null, "second up of " + peer);
      tellNext(peer);
    }

    @Override
    protected void onPeerDown(PeerId peer) {
      check(sent.remove(peer) != null, "second down of " + peer);
      received.remove(peer);
    }

    @Override
    protected void receive(PeerId from, Numbered message) {
      Numbered last = received.put(from, message);
      boolean follows =
          last == null
              ? message.number() == 1 && message.round() > latestRounds.getOrDefault(from, 0)
              : message.equals(new Numbered(last.round(), last.number() + 1));
      if (from.equals(self())) {
        follows = message.number() == ++receivedFromSelf;
      }
      latestRounds.put(from, message.round());
      check(follows && sent.containsKey(from), message + " of " + from + " after " + last);
    }
  }

  private final List<String> violations = new ArrayList<>();
  private final Map<SimulatedNode, Checker> actors = new LinkedHashMap<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 40);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void messagesHaveNoGapBetweenUpAndDown(long seed) {
    var cluster = new SimulatedCluster(3, seed);
    cluster.nodes().forEach(node -> actors.put(node, new Checker(node.services(), violations)));
    for (int step = 0; step < 60; step++) {
      for (int burst = step % 10 == 9 ? 30 : 1; burst > 0; burst--) {
        actors.values().forEach(each -> each.execute(() -> each.peers().forEach(each::tellNext)));
      }
      cluster.advance(Duration.ofNanos(cluster.random().nextInt(2_000_000)));
      injectFault(cluster);
      cluster.advance(Duration.ofMillis(1L << cluster.random().nextInt(14)));
    }
    cluster.joinAll();
    cluster.nodes().forEach(SimulatedNode::resume);
    cluster.advance(Duration.ofSeconds(30));

    assertThat(violations).isEmpty();
    for (Checker sender : actors.values()) {
      assertThat(sender.peers()).hasSize(3);
      for (Checker receiver : actors.values()) {
        assertThat(receiver.received.get(sender.self()))
            .as("the last message from %s to %s", sender.self(), receiver.self())
            .isNotNull()
            .isEqualTo(sender.sent.get(receiver.self()));
      }
    }
  }

  private void injectFault(SimulatedCluster cluster) {
    int index = cluster.random().nextInt(3);
    SimulatedNode node = cluster.node(1 + index);
    SimulatedNode other = cluster.node(1 + (index + 1) % 3);
    switch (cluster.random().nextInt(16)) {
      case 0, 1, 2 -> cluster.disconnect(node, other);
      case 3 -> cluster.isolate(node);
      case 4 -> cluster.cutOneWay(node, other);
      case 5 -> node.pause();
      case 6 -> {
        node.kill();
        actors.put(node, new Checker(node.start(), violations));
      }
      case 7 -> {
        node.remove();
        cluster.advance(Duration.ofMillis(cluster.random().nextInt(200)));
        node.rejoin();
      }
      case 8, 9, 10 -> cluster.joinAll();
      default -> node.resume();
    }
  }
}
