package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.core.Fuzz;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.healing.internal.WorkerCondition;
import io.cusinart.healing.plan.WorkerReport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HealingRequestTest {

  private static final WorkerReport REPORT =
      new WorkerReport(1, new PoolUsage(2, 3, 4, 5, true, 6), 7, false, 8, "");
  private static final WorkerCondition CONDITION =
      new WorkerCondition(List.of(HealthIssue.needsRestart("a", "b")), 9, "c", List.of("d"), 1);

  private static <M> void assertGoldenAndFuzz(MessageCodec<M> codec, M message, String golden)
      throws InterruptedException {
    ByteBuf target = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(target));
    byte[] bytes = ByteBufUtil.getBytes(target);

    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(golden);
    assertThat(codec.read(new ProtobufReader(bytes))).isEqualTo(message);
    Fuzz.of(
            "healing messages",
            Stream.of(bytes),
            ProtocolFailure.class,
            input -> codec.read(new ProtobufReader(input)))
        .quickly();
  }

  @Test
  void requestForLongTasksKeepsItsBytes() throws InterruptedException {
    assertGoldenAndFuzz(
        HealingRequest.PROTOCOL.requests(),
        new HealingRequest.CountLongTasks(2),
        "08091210bf6c7265746972654d696c6c697302ff");
    var earlier = new ProtobufReader(HexFormat.of().parseHex("08091202bfff"));
    assertThat(HealingRequest.PROTOCOL.requests().read(earlier))
        .isEqualTo(new HealingRequest.CountLongTasks(0));
  }

  @Test
  void requestForAReportKeepsItsBytes() throws InterruptedException {
    assertGoldenAndFuzz(
        HealingRequest.PROTOCOL.requests(),
        new HealingRequest.Report(true, List.of(new PeerId(new NodeId("a"), 2))),
        "08011233bf6864657461696c6564f569666f72676f7474656e81bf626964bf6576616c75656161ff"
            + "6b696e6361726e6174696f6e02ffff");
    var earlier = new ProtobufReader(HexFormat.of().parseHex("0801120cbf6864657461696c6564f5ff"));
    assertThat(HealingRequest.PROTOCOL.requests().read(earlier))
        .isEqualTo(new HealingRequest.Report(true, List.of()));
  }

  @Test
  void numberOfLongTasksKeepsItsBytes() throws InterruptedException {
    assertGoldenAndFuzz(
        HealingRequest.PROTOCOL.replies(),
        new HealingRequest.LongTasks(2),
        "08031209bf65636f756e7402ff");
  }

  @Test
  void detailedReportKeepsItsBytes() throws InterruptedException {
    assertGoldenAndFuzz(
        HealingRequest.PROTOCOL.replies(),
        new HealingRequest.DetailedReport(REPORT, CONDITION, 0.5, List.of("e")),
        "080412b302bf667265706f7274bf6b696e6361726e6174696f6e01657573616765bf677468726561"
            + "647302686167654e616e6f730369627573794e616e6f73046c6261636b6c6f674e616e6f73056573"
            + "7475636bf56d626c6f636b696e675461736b7306ff6b636c757374657253697a65076a7265646972"
            + "6563746564f4707265706c69636174696f6e526f756e6408727265706c69636174696f6e50656e64"
            + "696e6760ff69636f6e646974696f6ebf6669737375657381bf65636865636b6f613a6e656564732d"
            + "7265737461727468626c6f636b696e67f564746578746162ff697369636b4e616e6f7309696f626a"
            + "656374696f6e6163666c6f73736573816164716c6f6e67426c6f636b696e675461736b7301ff"
            + "6d626c6f636b696e675368617265fb3fe0000000000000666a6f696e6564816165ff");
  }
}
