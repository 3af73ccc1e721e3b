package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.health.HealthReport;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.settings.NodeSettings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class HealthProtocolTest {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final LoadReportCodec CODEC = new LoadReportCodec();
  private static final LoadReport REPORT =
      new LoadReport(
          -2,
          2,
          0.5,
          10,
          11,
          12,
          13,
          14,
          15,
          16,
          17,
          new HealthReport(
              1_000_000,
              List.of(HealthIssue.warns("disk", "71 %"), HealthIssue.blocks("queue", "füll"))));

  private static byte[] bytes(Consumer<ProtobufWriter> content) {
    ByteBuf buffer = Unpooled.buffer();
    try {
      content.accept(new ProtobufWriter(buffer));
      return ByteBufUtil.getBytes(buffer);
    } finally {
      buffer.release();
    }
  }

  private static LoadReport read(byte[] bytes) {
    return CODEC.read(new ProtobufReader(bytes));
  }

  private static HealthProtocol protocolOf(Cusinart node) {
    return ((NodeServices) node.services()).healthProtocol();
  }

  @Test
  void replyKeepsItsBytes() {
    Golden.of("health.txt")
        .check(
            "LoadReport",
            bytes(target -> CODEC.write(REPORT, target)),
            each -> assertThat(read(each)).isEqualTo(REPORT));
  }

  @Test
  void fieldsOfNewerVersionsAreSkipped() {
    byte[] check = bytes(target -> target.text(99, "new"));
    byte[] reply = bytes(target -> CODEC.write(REPORT, target.text(99, "new")));

    assertThat(HealthProtocol.PROTOCOL.requests().read(new ProtobufReader(check)))
        .isEqualTo(HealthProtocol.Check.INSTANCE);
    assertThat(read(reply)).isEqualTo(REPORT);
  }

  @Test
  void malformedRepliesAreRefused() throws InterruptedException {
    Fuzz.of("health", ProtocolFailure.class, HealthProtocolTest::read)
        .with(Stream.of(bytes(target -> CODEC.write(REPORT, target))))
        .quickly();
  }

  @Test
  void checkFailsBeforeTheProtocolIsRegistered() {
    var worker = new NodeInfo(new NodeId("a"), 1, "h:1", Set.of(), true, NodeState.UP);

    assertThatThrownBy(() -> new HealthProtocol().check(worker, SOON).toCompletableFuture().join())
        .hasCauseInstanceOf(RuntimeFailure.Unavailable.class);
  }

  @Test
  void onlyNodesWithChannelsAnnounceTheProtocol() {
    NodeSettings with = NodeSettings.defaults();
    NodeSettings without =
        NodeSettings.from(
            ConfigFactory.parseString("cusinart.transport.enabled = off")
                .withFallback(ConfigFactory.load()));

    assertThat(roles(with)).contains(MemberRoles.HEALTH_CALLS);
    assertThat(roles(without)).doesNotContain(MemberRoles.HEALTH_CALLS);
  }

  private static List<String> roles(NodeSettings settings) {
    return NodeConfig.of(settings, Optional.empty(), 1).getStringList("pekko.cluster.roles");
  }

  @Test
  void workersCallEachOtherAndAreNotSuspectedWhenTheCallsFail() throws Exception {
    try (var cluster = LocalCluster.start(2, NodeSettings.defaults())) {
      Cusinart caller = cluster.nodes().getFirst();
      Cusinart worker = cluster.nodes().getLast();
      LoadReport report = protocolOf(caller).check(worker.self(), SOON).toCompletableFuture().get();
      assertThat(report.incarnation()).isEqualTo(worker.self().incarnation());
      assertThat(report.self()).isNotNull();

      var calls = new AtomicInteger();
      protocolOf(worker)
          .setReporter(() -> {
            calls.incrementAndGet();
            return HealthProtocol.unavailable();
          });
      int failures = NodeSettings.defaults().kernel().health().failures();
      await().atMost(SOON).until(() -> calls.get() > failures);

      await().atMost(SOON).until(() -> caller.nodes().available().size() == 2);
    }
  }
}
