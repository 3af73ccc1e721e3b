package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Apply;
import io.cusinart.state.internal.protocol.StateOperations.Batch;
import io.cusinart.state.internal.protocol.StateOperations.CatchUp;
import io.cusinart.state.internal.protocol.StateOperations.Change;
import io.cusinart.state.internal.protocol.StateOperations.Count;
import io.cusinart.state.internal.protocol.StateOperations.EndPoll;
import io.cusinart.state.internal.protocol.StateOperations.Operation;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import io.cusinart.state.internal.protocol.StateOperations.Part;
import io.cusinart.state.internal.protocol.StateOperations.PlainDescriptor;
import io.cusinart.state.internal.protocol.StateOperations.Poll;
import io.cusinart.state.internal.protocol.StateOperations.Put;
import io.cusinart.state.internal.protocol.StateOperations.ReadParts;
import io.cusinart.state.internal.protocol.StateOperations.Removal;
import io.cusinart.state.internal.protocol.StateOperations.Reply;
import io.cusinart.state.internal.protocol.StateOperations.Request;
import io.cusinart.state.internal.protocol.StateOperations.Subscription;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the encoding of a client's operations and of their replies. */
final class StateOperationsTest {

  private static final MessageCodec<Request> REQUESTS = StateOperations.PROTOCOL.requests();
  private static final MessageCodec<Reply> REPLIES = StateOperations.PROTOCOL.replies();
  private static final Golden GOLDEN = Golden.of("state-operations.txt");
  private static final byte[] NONE = StateOperations.NO_BYTES;
  private static final byte[] SOME = {1, 2};
  private static final PlainDescriptor KEY = new PlainDescriptor("map", 4, false, 0, 0, false);

  private static final Batch LOOKUP =
      new Batch(
          KEY,
          NONE,
          List.of(new Operation(Operation.LOOKUP, 0, SOME, -1L << 40, NONE, List.of(), "")),
          NONE,
          false);

  private static final List<Request> SAMPLES =
      List.of(
          new Batch(
              new PlainDescriptor("map", 4, true, 1_000, 5, true),
              SOME,
              List.of(new Operation(Operation.PUT, -3, SOME, 7, SOME, List.of(SOME), "why")),
              SOME,
              true),
          new CatchUp(SOME),
          new ReadParts(KEY, 9),
          new Count(KEY),
          new Apply(
              KEY,
              List.of(new Removal(3, SOME, List.of(new Dot(-5, 6)))),
              List.of(new Put(SOME, 7, SOME))),
          new Poll(8, true, List.of(new Subscription(1, KEY)), List.of(2L)),
          new EndPoll(8));

  private static final Reply REPLY =
      new Reply(
          SOME,
          List.of(Outcome.DONE, new Outcome(-1, SOME, Outcome.INVALID, "why")),
          List.of(SOME),
          List.of(new Part(0, NONE)),
          List.of(new Change(1, List.of(new Part(3, SOME)), true, "why")),
          true);

  private static <M> byte[] bytes(MessageCodec<M> codec, M message) {
    ByteBuf target = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(target));
    return ByteBufUtil.getBytes(target);
  }

  private static <M> void check(String name, MessageCodec<M> codec, M message) {
    GOLDEN.check(
        name,
        bytes(codec, message),
        bytes ->
            assertThat(codec.read(new ProtobufReader(bytes)))
                .usingRecursiveComparison()
                .isEqualTo(message));
  }

  @Test
  void operationsAndRepliesKeepTheirEncoding() {
    SAMPLES.forEach(each -> check(each.getClass().getSimpleName(), REQUESTS, each));
    check("Lookup", REQUESTS, LOOKUP);
    check("Reply", REPLIES, REPLY);
    check("Empty", REPLIES, Reply.EMPTY);
  }

  @Test
  void emptyComponentsTakeNoBytes() {
    assertThat(bytes(REQUESTS, LOOKUP)).hasSizeLessThan(64);
  }

  @Test
  void malformedOperationsAndRepliesAreRejected() throws InterruptedException {
    Fuzz.of(
            "state-operations",
            SAMPLES.stream().map(each -> bytes(REQUESTS, each)),
            ProtocolFailure.class,
            bytes -> REQUESTS.read(new ProtobufReader(bytes)))
        .quickly();
    Fuzz.of(
            "state-replies",
            Stream.of(bytes(REPLIES, REPLY)),
            ProtocolFailure.class,
            bytes -> REPLIES.read(new ProtobufReader(bytes)))
        .quickly();
  }
}
