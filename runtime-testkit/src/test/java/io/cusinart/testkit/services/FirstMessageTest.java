package io.cusinart.testkit.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.testkit.services.EchoService.Text;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One-way messages that are sent before the first connection to a peer. */
final class FirstMessageTest {

  private static List<String> logOfServiceThatStartsAfter(Duration delay) {
    var cluster = new SimulatedCluster(2, 1);
    var sender = new EchoService(cluster.node(1).services()).client;
    sender.send(cluster.node(2).peer(), new Text("one"));
    sender.send(cluster.node(2).peer(), new Text("two"));
    cluster.advance(delay);
    var receiver = new EchoService(cluster.node(2).services());
    cluster.advance(Duration.ofSeconds(5));
    return receiver.log;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void firstMessagesWaitForTheConnection(int seconds) {
    assertThat(logOfServiceThatStartsAfter(Duration.ofSeconds(seconds)))
        .containsExactly("node-1 said one", "node-1 said two");
  }

  @Test
  void firstMessagesDoNotWaitForever() {
    assertThat(logOfServiceThatStartsAfter(Duration.ofSeconds(20))).isEmpty();
  }
}
