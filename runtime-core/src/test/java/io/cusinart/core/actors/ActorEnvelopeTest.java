package io.cusinart.core.actors;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.actors.ActorEnvelope.Letter;
import io.cusinart.core.records.RecordFormat;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of an envelope, which nodes of all versions must understand. */
final class ActorEnvelopeTest {

  private static final String GOLDEN =
      "bf6773657373696f6e026873657175656e636503656865617264f5676c657474657273"
          + "81bf646b696e640167726571756573740464626f647943626869ffff";

  private static final String GOLDEN_WITH_CREDIT =
      "bf6773657373696f6e026873657175656e636503656865617264f5666372656469741a00100001ff";

  private final RecordFormat<ActorEnvelope> format = new RecordFormat<>(ActorEnvelope.class);

  @Test
  void envelopeKeepsItsEncoding() {
    byte[] body = new ActorCodec<>(String.class, getClass()).encodeMessage("hi");
    var envelope =
        new ActorEnvelope(2, 3, true, List.of(new Letter(Letter.MESSAGE, 4, body)), 0, false);

    assertThat(HexFormat.of().formatHex(format.encodeUnchecked(envelope))).isEqualTo(GOLDEN);
    assertThat(format.decode(HexFormat.of().parseHex(GOLDEN)))
        .usingRecursiveComparison()
        .isEqualTo(envelope);
  }

  @Test
  void creditKeepsItsEncoding() {
    var heartbeat = new ActorEnvelope(2, 3, true, List.of(), 1_048_577, false);
    byte[] golden = HexFormat.of().parseHex(GOLDEN_WITH_CREDIT);

    assertThat(format.encodeUnchecked(heartbeat)).isEqualTo(golden);
    assertThat(format.decode(golden)).isEqualTo(heartbeat);
  }

  @Test
  void fullMailboxAndTheRequestOfAStageKeepTheirEncoding() {
    var envelope =
        new ActorEnvelope(0, 0, false, List.of(new Letter(Letter.REPLY, -2, new byte[0])), 0, true);
    String golden = "bf676c65747465727381bf646b696e6402677265717565737421ff6466756c6cf5ff";

    assertThat(HexFormat.of().formatHex(format.encodeUnchecked(envelope))).isEqualTo(golden);
    assertThat(format.decode(HexFormat.of().parseHex(golden)))
        .usingRecursiveComparison()
        .isEqualTo(envelope);
  }
}
