package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorService;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.StreamManager;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Settings of other nodes, read and changed through their ports. */
final class PeerSettingsQueryTest {

  private static final TransportSettings TRANSPORT = NodeSettings.defaults().kernel().transport();

  private final StreamManager ownStreams = StreamManager.start(TRANSPORT, "127.0.0.1");
  private final StreamManager peerStreams = StreamManager.start(TRANSPORT, "127.0.0.1");
  private final StreamManager silentStreams = StreamManager.start(TRANSPORT, "127.0.0.1");
  private final AtomicSettings<Sample> live = new AtomicSettings<>(Sample.FIRST);
  private final NodeManager nodes = new NodeManager();
  private final Configurators own = Configurators.inMemory();
  private final ConsoleCommandHandler console =
      new ConsoleCommandHandler(
          "a",
          own,
          new SharedSettings(own, Optional.empty()),
          new PeerSettingsQuery(nodes, () -> 1, new NodeClient(ownStreams)));

  @BeforeEach
  void startTwoMembersAndRegisterADeadOne() throws Exception {
    own.register(Sample.module(new AtomicSettings<>(Sample.FIRST)));
    var modules = Configurators.inMemory();
    modules.register(Sample.module(live));
    OperatorService.create(peerStreams)
        .setHandler(
            new SettingsRequestHandler(
                new ConsoleCommandHandler(
                    "b",
                    modules,
                    new SharedSettings(modules, Optional.empty()),
                    PeerSettingsClient.NONE),
                _ ->
                    CompletableFuture.failedStage(
                        new IllegalStateException("unexpected request"))));
    int closed;
    try (var port = new ServerSocket(0)) {
      closed = port.getLocalPort();
    }
    register("a", 1, ownStreams.address().getPort());
    register("b", 2, peerStreams.address().getPort());
    register("c", 3, closed);
  }

  private void register(String name, long incarnation, int port) {
    nodes.enrol(incarnation);
    nodes.register(
        new NodeInfo(
            new NodeId(name), incarnation, "127.0.0.1:" + port, Set.of(), true, NodeState.UP),
        "");
  }

  @AfterEach
  void close() {
    ownStreams.close();
    peerStreams.close();
    silentStreams.close();
  }

  private String execute(String line) {
    ConfigurationView view = console.answer(line, "ada");
    return view.kind() + "\n" + String.join("\n", view.lines());
  }

  /** Fails if an unreachable node is left out, or if its silence counts as success. */
  @Test
  void changeForAllNodesIsNoSuccessIfANodeIsUnreachable() {
    assertThat(execute("set TCP::Share 0.25 --all-nodes"))
        .startsWith(
            """
            REFUSED
            a: TCP::Share is now 0.25.
            b: TCP::Share is now 0.25.
            c: not reached at 127.0.0.1:\
            """);
    assertThat(live.now().share()).isEqualTo(0.25);
    assertThat(execute("get --all-nodes TCP::Share"))
        .startsWith("REFUSED\na: 0.25\nb: 0.25\nc: not reached");
  }

  /** Fails if a lost reply is reported like a request that was never sent. */
  @Test
  void changeWhoseReplyIsLostMayHaveBeenMade() {
    OperatorService.create(silentStreams)
        .setHandler(_ -> {
          silentStreams.close();
          return new CompletableFuture<>();
        });
    register("d", 4, silentStreams.address().getPort());

    assertThat(execute("set TCP::Share 0.25 --all-nodes"))
        .contains("\nd: did not reply at 127.0.0.1:", ", its value may have been changed (");
  }

  private void registerOwnModule() {
    own.register(
        new RecordConfigurator<>(
            "Newer",
            new AtomicSettings<>(Sample.FIRST),
            List.of(
                LiveSetting.<Sample>whole("Key", "a key", 1, 9)
                    .in(Sample::connections, Sample::withConnections))));
  }

  @Test
  void clientWithoutTheModuleIsLeftOut() {
    registerOwnModule();
    var clients = new NodeManager();
    String address = "127.0.0.1:" + peerStreams.address().getPort();
    clients.enrol(2);
    clients.register(new NodeInfo(new NodeId("b"), 2, address, Set.of(), false, NodeState.UP), "");
    var query = new PeerSettingsQuery(clients, () -> 1, new NodeClient(ownStreams));
    var worker =
        new ConsoleCommandHandler("a", own, new SharedSettings(own, Optional.empty()), query);

    assertThat(worker.answer("set Newer::Key 5 --all-nodes", "ada"))
        .isEqualTo(ConfigurationView.done(List.of("a: Newer::Key is now 5.")));
    assertThat(worker.answer("set TCP::Share 0.25 --all-nodes", "ada").lines())
        .contains("b: TCP::Share is now 0.25.");
  }

  @Test
  void nodeWithoutTheModuleRefusesTheChange() {
    registerOwnModule();

    assertThat(execute("set Newer::Key 5 --all-nodes"))
        .contains("a: Newer::Key is now 5.", "b: there is no module [Newer]; there are TCP");
    assertThat(live.now()).isEqualTo(Sample.FIRST);
  }
}
