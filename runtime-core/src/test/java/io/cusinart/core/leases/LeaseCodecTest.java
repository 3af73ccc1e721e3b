package io.cusinart.core.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.Fuzz;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.leases.LeaseMessage.Facts;
import io.cusinart.core.leases.LeaseMessage.Follow;
import io.cusinart.core.leases.LeaseMessage.Goodbye;
import io.cusinart.core.leases.LeaseMessage.Granted;
import io.cusinart.core.leases.LeaseMessage.Leaving;
import io.cusinart.core.leases.LeaseMessage.OpenStream;
import io.cusinart.core.leases.LeaseMessage.Refused;
import io.cusinart.core.leases.LeaseMessage.Renew;
import io.cusinart.core.leases.LeaseMessage.Renewed;
import io.cusinart.core.leases.LeaseMessage.Request;
import io.cusinart.core.leases.LeaseMessage.View;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaseCodecTest {
  private static final NodeInfo CLIENT =
      new NodeInfo(new NodeId("c"), -7, "[::1]:7000", Set.of("gpu"), false, NodeState.UP);
  private static final ViewEntry ENTRY = new ViewEntry(CLIENT, Set.of("role"), 20_000, true);

  /** In the order of their numbers. */
  private static final List<LeaseMessage> MESSAGES =
      List.of(
          new Request("test", 1, 2, CLIENT, Set.of("role"), true, false),
          new Granted("test", ENTRY, 20_000),
          new Refused(Refused.Cause.ENDED, "why"),
          new Leaving(),
          new Renew(),
          new Renewed(1, "h:1"),
          new Follow(true),
          new View(true, List.of(ENTRY), List.of(Long.MIN_VALUE), "h:1"),
          Facts.of(
              List.of(
                  new Fact.OfNode(1, true, 2, 3),
                  new Fact.ForeignClass(1, -2),
                  new Fact.SharedSetting("a::b", "1", 5, "ada"))),
          new OpenStream(-1),
          new Goodbye());

  @Test
  void everyMessageKeepsItsNumberAndReadsBackEqual() {
    assertThat(MESSAGES)
        .<Class<?>>extracting(Object::getClass)
        .containsExactlyInAnyOrder(LeaseMessage.class.getPermittedSubclasses());
    for (LeaseMessage message : MESSAGES) {
      byte[] bytes = LeaseCodec.toBytes(message);
      assertThat(bytes).startsWith(8, MESSAGES.indexOf(message) + 1);
      assertThat(LeaseCodec.read(new ProtobufReader(bytes))).isEqualTo(message);
    }
  }

  @Test
  void greetingIsARequestOfLimitedSize() {
    var large =
        new Request(
            "x".repeat(LeaseCodec.MAX_GREETING_BYTES), 0, 0, CLIENT, Set.of(), false, false);

    assertThat(LeaseCodec.readGreeting(LeaseCodec.toBytes(MESSAGES.getFirst()))).isPresent();
    assertThat(List.of(LeaseCodec.toBytes(large), LeaseCodec.toBytes(new Renew()), new byte[] {8}))
        .allMatch(each -> LeaseCodec.readGreeting(each).isEmpty());
  }

  @Test
  void malformedMessagesAreProtocolFailures() throws InterruptedException {
    Fuzz.of(
            "lease messages",
            MESSAGES.stream().map(LeaseCodec::toBytes),
            ProtocolFailure.class,
            input -> LeaseCodec.read(new ProtobufReader(input)))
        .quickly();
  }
}
