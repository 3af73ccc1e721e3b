package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.core.support.text.TextDecoder;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.segment.Log;
import io.cusinart.log.internal.server.UnusedInput.Effect;
import io.cusinart.log.v1.LogProto;
import io.cusinart.log.v1.LogProto.ConsumeResponse;
import io.cusinart.log.v1.LogProto.ProduceRequest;
import java.io.IOException;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Malformed requests of clients, and malformed ACL files. */
final class RequestFuzzTest {

  private static final int INPUTS = 5_000;

  /** Checks that a shard would store the request, and that its records can be read as JSON. */
  private static void checkStorable(Operation append) throws IOException {
    for (Chunk each : append.getAppend().getChunksList()) {
      assertThat(Log.isBatch(each)).isTrue();
      for (LogProto.Record record : ConsumeResponse.parseFrom(each.getRecords()).getRecordsList()) {
        assertThat(JsonRecords.parse(JsonReplies.of(record).toString()).has("value")).isTrue();
      }
    }
  }

  @Test
  void jsonAppendIsStorableOrRefused() throws InterruptedException {
    Fuzz.of(
            "log-json",
            LogFailure.class,
            body -> {
              var unused = new UnusedInput(Effect.APPEND, "a");
              checkStorable(JsonRequest.parse(body).toAppend("a", unused));
              assertThat(unused.warning().orElse("")).matches("[\\w.,:? -]*");
            })
        .repeatably(INPUTS);
  }

  @Test
  void unexpectedBodyIsIgnoredOrRefused() throws InterruptedException {
    Fuzz.of("log-json", LogFailure.class, body -> new UnusedInput(Effect.POSITION).addBody(body))
        .with(Stream.of("{\"a\":[1,{}],\"offset\":0}".getBytes(UTF_8)))
        .repeatably(INPUTS);
  }

  @Test
  void grpcAppendAgreesWithProtobufOrIsRefused() throws InterruptedException {
    Fuzz.of(
            "log-produce",
            LogFailure.class,
            message -> {
              Operation append = AppendRequest.decode(message);
              checkStorable(append);
              ProduceRequest expected = ProduceRequest.parseFrom(message);
              assertThat(append.getAppend().getProducer()).isEqualTo(expected.getProducer());
              assertThat(append.getAppend().getSequence()).isEqualTo(expected.getSequence());
              assertThat(append.getLog())
                  .isEqualTo(expected.getLog().isEmpty() ? "default" : expected.getLog());
            })
        .repeatably(INPUTS);
  }

  @ParameterizedTest
  @CsvSource({"0a001007, another type", "0a000807, another type", "0a0032016f, field 6"})
  void grpcFieldThatMayNameTheLogIsNotDropped(String hex, String error) {
    assertThatThrownBy(() -> AppendRequest.decode(HexFormat.of().parseHex(hex)))
        .hasMessageContaining(error);
  }

  @Test
  void aclIsReadOrRefused() throws InterruptedException {
    Fuzz.of(
            "log-acl",
            RuntimeFailure.Invalid.class,
            file -> AccessList.parse("acl.csv", TextDecoder.decodeFile("acl.csv", file)))
        .repeatably(INPUTS);
  }
}
