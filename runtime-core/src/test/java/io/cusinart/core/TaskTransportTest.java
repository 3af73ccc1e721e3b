package io.cusinart.core;

import static io.cusinart.core.TaskOutcomes.awaitOutcome;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.SerializationSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how tasks and results are sent between real nodes, with channels and without. */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class TaskTransportTest {

  private static final int MIB = 1 << 20;
  private static final Options ON_SECOND_NODE = Options.DEFAULT.withTarget(Target.node("there"));

  /** Returns its input. */
  record Echo() implements DistributedComputation<byte[], byte[]> {
    @Override
    public byte[] execute(byte[] input, TaskContext context) {
      return input;
    }

    @Override
    public ComputationCost estimateCost(byte[] input) {
      return ComputationCost.LIGHT;
    }
  }

  /** Returns as many bytes as its input says. */
  record Bytes() implements DistributedComputation<Integer, byte[]> {
    @Override
    public byte[] execute(Integer count, TaskContext context) {
      return new byte[count];
    }

    @Override
    public ComputationCost estimateCost(Integer count) {
      return ComputationCost.LIGHT;
    }
  }

  private static NodeSettings node(String name, boolean transport) {
    NodeSettings settings = NodeSettings.defaults().withName(name);
    TransportSettings like = settings.kernel().transport();
    return settings.withKernel(
        settings
            .kernel()
            .withTransport(
                new TransportSettings(
                    transport,
                    0,
                    0,
                    like.eventLoops(),
                    like.maxAccepted(),
                    like.pool(),
                    like.channel())));
  }

  private static NodeSettings withMaxBytes(NodeSettings settings, int maxBytes) {
    KernelSettings kernel = settings.kernel();
    return settings.withKernel(
        kernel.withSerialization(new SerializationSettings(List.of(), 64, maxBytes)));
  }

  /** Two nodes with the names "here" and "there". */
  private record TwoNodes(Cusinart here, Cusinart there) implements AutoCloseable {

    static TwoNodes start(NodeSettings here, NodeSettings there) {
      Cusinart first = Cusinart.start(here);
      Cusinart second = Cusinart.start(there.withSeeds(List.of(first.self().address())));
      assertThat(first.running().awaitWorkers(2, Duration.ofSeconds(30))).isTrue();
      return new TwoNodes(first, second);
    }

    static TwoNodes start(boolean transportHere, boolean transportThere) {
      return start(node("here", transportHere), node("there", transportThere));
    }

    @Override
    public void close() {
      there.close();
      here.close();
    }
  }

  private static byte[] random(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  // Fails without channels, because actor messages have a size limit.
  @Test
  void inputsAndResultsOfAnySizeArriveUnchanged() {
    try (var pair = TwoNodes.start(true, true)) {
      for (int count : new int[] {0, 1, 200 * 1_024, MIB, 20 * MIB}) {
        byte[] input = random(count);
        byte[] output = pair.here().engine().submit(new Echo(), input, ON_SECOND_NODE).join();
        assertThat(output).isEqualTo(input);
      }
    }
  }

  /** Turns red when these streams share the connections of {@code connections-per-peer}. */
  @Test
  void tenProtocolsHaveStreamsBesideTheChannelForTasks() {
    try (var pair = TwoNodes.start(true, true)) {
      var _ = pair.here().engine().submit(new Echo(), random(MIB), ON_SECOND_NODE).join();
      StreamManager here = pair.here().running().services().streams();
      StreamManager there = pair.there().running().services().streams();
      var open = new ArrayList<CompletableFuture<?>>();
      for (int magic = 0x80; magic < 0x80 + 10; magic++) {
        there.registerHandler(magic, (stream, _) -> silentChannel(stream));
        open.add(
            here.negotiateLongLived(
                    there.address(),
                    Optional.empty(),
                    magic,
                    new byte[0],
                    TaskTransportTest::silentChannel)
                .toCompletableFuture());
      }

      assertThat(open).allSatisfy(each -> assertThat(each).succeedsWithin(Duration.ofSeconds(20)));
      assertThat(pair.here().engine().submit(new Echo(), random(MIB), ON_SECOND_NODE).join())
          .isEqualTo(random(MIB));
    }
  }

  private static CommunicationChannel<Request, Reply> silentChannel(TransportStream stream) {
    ChannelListener<Request, Reply> listener =
        new ChannelListener<>() {
          @Override
          public void onMessages(List<Reply> messages) {}

          @Override
          public void onClosed(CloseReason reason) {}
        };
    return new CommunicationChannel<>(
        stream,
        new CommunicationChannel.Format<>(RequestCodec.INSTANCE, ReplyCodec.INSTANCE, MIB, MIB),
        NodeSettings.defaults().kernel().transport().channel(),
        listener);
  }

  // Fails with an unknown outcome if Artery is given messages of any size: it silently drops those
  // that are too large.
  @Test
  void withoutChannelsLargeTasksAreRejectedWithTheRemedy() throws Exception {
    try (var pair = TwoNodes.start(false, false)) {
      assertThat(pair.here().engine().submit(new Echo(), random(1_000), ON_SECOND_NODE).join())
          .isEqualTo(random(1_000));

      assertThat(
              awaitOutcome(
                  pair.here().engine().submit(new Echo(), random(300_000), ON_SECOND_NODE)))
          .isInstanceOfSatisfying(
              Outcome.Rejected.class,
              rejected ->
                  assertThat(rejected.detail())
                      .matches(
                          "no route to node there: it accepts no task of 300\\d+ bytes without a"
                              + " channel \\(at most 196608\\); see cusinart.transport.enabled"));
      assertThat(awaitOutcome(pair.here().engine().submit(new Bytes(), 300_000, ON_SECOND_NODE)))
          .isInstanceOfSatisfying(
              Outcome.Failed.class,
              failed ->
                  assertThat(failed.cause())
                      .isInstanceOf(RuntimeFailure.Invalid.class)
                      .hasMessageContaining("see cusinart.transport.enabled"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodesWithAndWithoutChannelsRunEachOthersTasks(boolean here) {
    try (var pair = TwoNodes.start(here, !here)) {
      assertThat(pair.here().engine().submit(new Echo(), random(1_000), ON_SECOND_NODE).join())
          .isEqualTo(random(1_000));
      Options back = Options.DEFAULT.withTarget(Target.node("here"));
      assertThat(pair.there().engine().submit(new Echo(), random(1_000), back).join())
          .isEqualTo(random(1_000));
    }
  }

  // Fails with an unknown outcome if neither the encoder nor the channel checks the size of the
  // result: the submitter closes a channel that exceeds its limit.
  @Test
  void resultOverTheSizeLimitFailsOnlyItsTask() throws Exception {
    NodeSettings here = withMaxBytes(node("here", true), MIB);
    NodeSettings there = withMaxBytes(node("there", true), MIB);
    try (var pair = TwoNodes.start(here, there)) {
      assertThat(awaitOutcome(pair.here().engine().submit(new Bytes(), 2 * MIB, ON_SECOND_NODE)))
          .isInstanceOfSatisfying(
              Outcome.Failed.class,
              failed ->
                  assertThat(failed.cause())
                      .isInstanceOf(RuntimeFailure.Invalid.class)
                      .hasMessageContaining("cusinart.serialization.max-bytes")
                      .hasMessageNotContaining("\n"));
      assertThat(pair.here().engine().submit(new Bytes(), 1_000, ON_SECOND_NODE).join())
          .hasSize(1_000);
    }
  }

  // Fails if the nodes do not tell each other their limits: the channel is then closed for all
  // tasks, and the outcome is unknown.
  @Test
  void messageOverTheReceiversLimitFailsOnlyItsTask() throws Exception {
    NodeSettings here = withMaxBytes(node("here", true), MIB);
    NodeSettings there = withMaxBytes(node("there", true), 8 * MIB);
    try (var pair = TwoNodes.start(here, there)) {
      assertThat(awaitOutcome(pair.here().engine().submit(new Bytes(), 4 * MIB, ON_SECOND_NODE)))
          .isInstanceOfSatisfying(
              Outcome.Failed.class,
              failed ->
                  assertThat(failed.cause())
                      .isInstanceOf(RuntimeFailure.Invalid.class)
                      .hasMessageContaining("its submitter reads at most 1114112"));
      Options back = Options.DEFAULT.withTarget(Target.node("here"));
      assertThat(awaitOutcome(pair.there().engine().submit(new Echo(), random(4 * MIB), back)))
          .isInstanceOfSatisfying(
              Outcome.Rejected.class,
              rejected ->
                  assertThat(rejected.detail())
                      .startsWith("no route to node here: it accepts no task of 419")
                      .endsWith("raise cusinart.serialization.max-bytes there"));
      assertThat(pair.here().engine().submit(new Bytes(), 300_000, ON_SECOND_NODE).join())
          .hasSize(300_000);
      assertThat(pair.there().engine().submit(new Echo(), random(300_000), back).join())
          .hasSize(300_000);
    }
  }

  // The port must stay open until the cluster knows that the node leaves. Nodes that cannot connect
  // would otherwise take it for dead.
  @Test
  void nodeThatLeavesIsNeverSuspected() {
    try (var cluster = LocalCluster.start(3, node("any", true))) {
      Cusinart leaving = cluster.nodes().getLast();
      var seen = new CopyOnWriteArrayList<NodeState>();
      for (Cusinart staying : cluster.nodes().subList(0, 2)) {
        var _ =
            staying
                .nodes()
                .onChange(list ->
                    list.stream()
                        .filter(node -> node.incarnation() == leaving.self().incarnation())
                        .forEach(node -> seen.add(node.state())));
      }

      leaving.close();

      assertThat(seen).doesNotContain(NodeState.SUSPECTED, NodeState.DOWN);
    }
  }
}
