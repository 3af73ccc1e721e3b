package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.SubmissionSettings;
import io.cusinart.core.settings.TransportSettings;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeConfigTest {

  /** Messages beyond the queue length are dropped, and a longer queue costs memory. */
  @ParameterizedTest
  @CsvSource({"1, 32768", "12000, 32768", "50000, 100000", "10000000, 131072"})
  void outboundQueueHoldsTheMessagesOfABurst(int maxInFlight, int queue) {
    NodeSettings settings = NodeSettings.defaults();
    ExecutionSettings execution = settings.kernel().execution();
    var submission = new SubmissionSettings(maxInFlight, 0, 0);
    var burst =
        settings.withKernel(settings.kernel().withExecution(execution.withSubmission(submission)));

    assertThat(
            NodeConfig.of(burst, Optional.empty(), 1)
                .getInt("pekko.remote.artery.advanced.outbound-message-queue-size"))
        .isEqualTo(queue);
  }

  /**
   * Turns red (the advertised port is also bound) when a relay in front of a node needs a system
   * property.
   */
  @Test
  void actorSystemCanBindAnotherPortThanItAdvertises() {
    NodeSettings settings = NodeSettings.defaults();
    TransportSettings transport = settings.kernel().transport().withActorPort(2551);

    assertThat(ports(settings, transport)).containsExactly(2551, -1);
    assertThat(ports(settings, transport.withAdvertisedActorPort(2552)))
        .containsExactly(2552, 2551);
  }

  @ParameterizedTest
  @CsvSource({
    "'', DEBUG",
    "pekko.actor.provider = cluster, DEBUG",
    "pekko.actor.provider = local, WARNING",
    "pekko.actor.provider = remote, WARNING",
    "cusinart-node.pekko {}, WARNING",
    "cusinart-node.pekko.loglevel = INFO, INFO"
  })
  void pekkoSettingsApplyUnlessTheyBelongToAnotherActorSystem(String line, String level) {
    Config application =
        ConfigFactory.parseString(
            "pekko { loglevel = DEBUG, own = 1 }, shop = ${pekko.own}\n" + line);

    Config config = NodeConfig.of(NodeSettings.defaults(), Optional.empty(), 1, application);

    assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
    assertThat(config.getString("pekko.loglevel")).isEqualTo(level);
    assertThat(config.getInt("shop")).isEqualTo(1);
  }

  private static List<Integer> ports(NodeSettings settings, TransportSettings transport) {
    Config config =
        NodeConfig.of(
                settings.withKernel(settings.kernel().withTransport(transport)),
                Optional.empty(),
                1)
            .getConfig("pekko.remote.artery");
    String bind = config.getString("bind.port");
    return List.of(config.getInt("canonical.port"), bind.isEmpty() ? -1 : Integer.parseInt(bind));
  }
}
