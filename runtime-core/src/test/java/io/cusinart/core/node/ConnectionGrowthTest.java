package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.console.ConsoleCommandHandler;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which limit of connections a node has when it knows 100 members. */
@Tag("slow")
final class ConnectionGrowthTest {

  private static final Config DEFAULTS = ReferenceConf.load("cusinart");

  private final List<RejoinState> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(RejoinState::close);
  }

  private RejoinState open(NodeSettings settings, Config config) {
    Extensions extensions = Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config));
    RejoinState node = NodeSetup.of(settings, extensions, NodeHooks.NONE).open().state();
    opened.add(node);
    for (int i = 1; i <= 100; i++) {
      var id = new NodeId("member-" + i);
      node.nodes().enrol(i);
      node.nodes().register(new NodeInfo(id, i, "127.0.0.1:0", Set.of(), true, NodeState.UP), "");
    }
    return node;
  }

  private static int limitOf(RejoinState node) {
    return node.streams().maxAccepted();
  }

  @Test
  void defaultGrowsUntilItIsSetOnTheRunningNode() {
    RejoinState node = open(NodeSettings.defaults(), DEFAULTS);
    assertThat(limitOf(node)).isEqualTo(1_600);

    ConsoleCommandHandler console =
        node.live().commandHandler(node.nodes(), () -> 0, new NodeClient(node.streams()));
    var _ = console.answer("set TCP::MaxConnections 1024", "ada");

    assertThat(limitOf(node)).isEqualTo(1_024);

    var _ = console.answer("reset TCP::MaxConnections", "ada");
    assertThat(limitOf(node)).isEqualTo(1_600);
  }

  @Test
  void resetOfAValueFromBeforeTheStartLetsTheLimitGrow(@TempDir Path data) {
    NodeSettings settings = NodeSettings.defaults().withData(data.toString());
    RejoinState first = open(settings, DEFAULTS);
    ask(first, "set TCP::MaxConnections 500");
    opened.removeLast().close();
    RejoinState second = open(settings, DEFAULTS);
    assertThat(limitOf(second)).isEqualTo(500);

    ask(second, "reset TCP::MaxConnections");

    assertThat(limitOf(second)).isEqualTo(1_600);
  }

  private static void ask(RejoinState node, String line) {
    var client = new NodeClient(node.streams());
    var _ = node.live().commandHandler(node.nodes(), () -> 0, client).answer(line, "ada");
  }

  @Test
  void valueInAFileHoldsEvenIfItEqualsTheDefault() {
    Config config =
        ConfigFactory.parseString("cusinart.transport.max-accepted = 1024").withFallback(DEFAULTS);

    assertThat(limitOf(open(NodeSettings.from(config), config))).isEqualTo(1_024);
  }

  @Test
  void valueInCodeHolds() {
    NodeSettings defaults = NodeSettings.defaults();
    KernelSettings kernel = defaults.kernel();
    NodeSettings settings =
        defaults.withKernel(kernel.withTransport(kernel.transport().withMaxAccepted(300)));

    assertThat(limitOf(open(settings, DEFAULTS))).isEqualTo(300);
  }
}
