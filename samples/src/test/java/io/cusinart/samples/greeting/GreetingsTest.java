package io.cusinart.samples.greeting;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.samples.CommandResult;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the sample service on simulated nodes and on real ones. */
@Tag("cluster")
@Tag("slow")
final class GreetingsTest {

  // tag::simulated
  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final Greetings first = new Greetings(cluster.node(1).services(), "Hello");

  GreetingsTest() {
    var _ = new Greetings(cluster.node(2).services(), "Bonjour");
    var _ = new Greetings(cluster.node(3).services(), "Konnichiwa");
  }

  private String greetingOf(SimulatedNode node) {
    return cluster.await(requireNonNull(first.greetAll("Ada").get(node.peer()))).text();
  }

  @Test
  void everyOtherNodeAnswersWithItsGreeting() {
    assertThat(greetingOf(cluster.node(2))).isEqualTo("Bonjour, Ada of node-1!");
    assertThat(greetingOf(cluster.node(3))).isEqualTo("Konnichiwa, Ada of node-1!");
  }

  @Test
  void nodeThatWasCutOffIsNotAskedAndAnswersAgainLater() {
    cluster.isolate(cluster.node(3));
    assertThatThrownBy(() -> greetingOf(cluster.node(3)))
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);

    cluster.joinAll();
    cluster.advance(Duration.ofSeconds(10));
    assertThat(greetingOf(cluster.node(3))).isEqualTo("Konnichiwa, Ada of node-1!");
  }

  // end::simulated

  @Test
  void mainPrintsTheGreetingsOfRealNodes() {
    assertThat(CommandResult.linesOf(Greetings::run))
        .containsExactlyInAnyOrder("Bonjour, Ada of local-1!", "Konnichiwa, Ada of local-1!");
  }
}
