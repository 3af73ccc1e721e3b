package io.cusinart.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Outcome;
import io.cusinart.api.Priority;
import io.cusinart.api.TaskId;
import io.cusinart.core.TestSeed;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Encoding of requests and replies on a channel. */
final class TaskWireTest {

  private static final RequestCodec REQUESTS = RequestCodec.INSTANCE;
  private static final ReplyCodec REPLIES = ReplyCodec.INSTANCE;
  private static final int ROUNDS = 2_000;
  private static final int DEPTH = 15_000;

  private static final AttemptKey KEY = new AttemptKey(new TaskId(-2, 300), 3, 5);
  private static final Reply.Timing TIMING = new Reply.Timing(7, 8);

  /** Runs a test on random messages and reports the seed if it fails. */
  private static void withRandomMessages(Consumer<TaskMessages> test) {
    long seed = TestSeed.get();
    try {
      test.accept(new TaskMessages(new Random(seed)));
    } catch (Throwable failed) {
      throw new AssertionError("with seed " + seed, failed);
    }
  }

  @Test
  void requestsSurviveEncodingAndDecoding() {
    withRandomMessages(messages -> {
      for (int i = 0; i < ROUNDS; i++) {
        Request request = messages.request(i % TaskMessages.REQUEST_KINDS);
        assertThat(TaskMessages.read(REQUESTS, TaskMessages.bytes(REQUESTS, request)))
            .isEqualTo(request);
      }
    });
  }

  @Test
  void repliesSurviveEncodingAndDecoding() {
    withRandomMessages(messages -> {
      for (int i = 0; i < ROUNDS; i++) {
        Reply reply = messages.reply(i % TaskMessages.REPLY_KINDS);
        assertThat(TaskMessages.read(REPLIES, TaskMessages.bytes(REPLIES, reply))).isEqualTo(reply);
      }
    });
  }

  private static int userBytes(Request request) {
    return request instanceof Request.RunTask task
        ? task.computation().size() + task.input().size()
        : 0;
  }

  private static int userBytes(Reply.Results results) {
    int bytes = results.values().size();
    for (Reply.Flaw flaw : results.flaws()) {
      bytes += utf8(flaw.type()) + utf8(flaw.message()) + utf8(flaw.stack());
    }
    return bytes;
  }

  private static int userBytes(Reply reply) {
    return switch (reply) {
      case Reply.Completed completed -> completed.result().size();
      case Reply.Partial(_, Reply.Results results, _) -> userBytes(results);
      case Reply.Finished finished -> userBytes(finished.results());
      case Reply.Threw threw -> utf8(threw.type()) + utf8(threw.message()) + utf8(threw.stack());
      case Reply.Unusable(_, String message) -> utf8(message);
      case Reply.Foreign foreign -> utf8(foreign.message());
      case Reply.Refused refused -> utf8(refused.detail());
      case Reply.Reported reported -> utf8(reported.note());
      case Reply.Located located -> utf8(located.frames());
      case Reply.GivenUp _, Reply.Missing _ -> 0;
      case Reply.Recalled _, Reply.Capacity _, Reply.HeapWarning _ -> 0;
      case Reply.WithWrites both -> both.writes().toBytes().length;
    };
  }

  private static int utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  // Turns red when the weight leaves out the class name of an exception, which the user chose.
  @Test
  void weightOfAMessageCoversTheUserBytesInIt() {
    withRandomMessages(messages -> {
      for (int i = 0; i < ROUNDS; i++) {
        Request request = messages.request(i % TaskMessages.REQUEST_KINDS);
        assertThat(REQUESTS.weigh(request)).isGreaterThanOrEqualTo(userBytes(request));
        Reply reply = messages.reply(i % TaskMessages.REPLY_KINDS);
        assertThat(REPLIES.weigh(reply)).isGreaterThanOrEqualTo(userBytes(reply));
      }
    });
  }

  /**
   * A channel accepts messages somewhat above their weight, which must suffice for the fields
   * around the user's bytes.
   */
  @Test
  void encodedMessageExceedsItsWeightByAtMost256Bytes() {
    withRandomMessages(messages -> {
      for (int i = 0; i < ROUNDS; i++) {
        Request request = messages.request(i % TaskMessages.REQUEST_KINDS);
        assertThat(TaskMessages.bytes(REQUESTS, request))
            .hasSizeLessThanOrEqualTo(REQUESTS.weigh(request) + 256);
        Reply reply = messages.reply(i % TaskMessages.REPLY_KINDS);
        assertThat(TaskMessages.bytes(REPLIES, reply))
            .hasSizeLessThanOrEqualTo(REPLIES.weigh(reply) + 256);
      }
    });
  }

  // Turns red (StackOverflowError) when keys are read like messages, which may contain keys.
  @Test
  void deeplyNestedKeysDoNotOverflowTheStack() {
    // Built backwards: the innermost key first, each one in front of the keys inside it.
    byte[] nested = new byte[5 * DEPTH];
    int start = nested.length - 2;
    nested[start] = 4 << 3;
    nested[start + 1] = 1;
    for (int i = 0; i < DEPTH; i++) {
      ByteBuf head = Unpooled.buffer();
      new ProtobufWriter(head).bytes(16, new byte[nested.length - start]);
      int length = head.readableBytes() - (nested.length - start);
      start -= length;
      head.readBytes(nested, start, length);
    }
    ByteBuf message = Unpooled.buffer();
    new ProtobufWriter(message)
        .number(1, 3)
        .bytes(16, Arrays.copyOfRange(nested, start, nested.length));

    assertThatCode(() -> REQUESTS.read(input(message))).doesNotThrowAnyException();
  }

  // Turns red when an unknown field is an error: newer nodes could never add one.
  @Test
  void unknownFieldsAreIgnored() {
    withRandomMessages(messages -> {
      for (int i = 0; i < ROUNDS; i++) {
        Request request = messages.request(i % TaskMessages.REQUEST_KINDS);
        Reply reply = messages.reply(i % TaskMessages.REPLY_KINDS);
        assertThat(REQUESTS.read(withUnknownFields(TaskMessages.bytes(REQUESTS, request))))
            .isEqualTo(request);
        assertThat(REPLIES.read(withUnknownFields(TaskMessages.bytes(REPLIES, reply))))
            .isEqualTo(reply);
      }
    });
  }

  @Test
  void headerOfAJobArrivesAloneAndBesideOthers() {
    for (Map<String, String> others : List.of(Map.<String, String>of(), Map.of("trace", "7"))) {
      Origin origin = Origin.NONE.withHeaders(new JobInput("prés", "input #", 17).addTo(others));
      var key = new AttemptKey(new TaskId(1, 2), 1, 3);
      var task =
          new Request.RunTask(
              key, 1, 1, false, Priority.NORMAL, Payload.EMPTY, Payload.EMPTY, null, 0, origin);
      ByteBuf message = Unpooled.buffer();
      RequestCodec.INSTANCE.write(task, message);

      assertThat(RequestCodec.INSTANCE.read(input(message))).isEqualTo(task);
    }
  }

  private static ProtobufReader input(ByteBuf message) {
    return new ProtobufReader(ByteBufUtil.getBytes(message));
  }

  private static ProtobufReader withUnknownFields(byte[] message) {
    ByteBuf longer = Unpooled.buffer();
    new ProtobufWriter(longer).number(60, 7).text(41, "new");
    longer.writeBytes(message);
    new ProtobufWriter(longer).fixed(42, -1).real(999, 0.5).nested(43, in -> in.number(1, 9));
    return input(longer);
  }

  /**
   * Turns red when an unknown kind is an error: one message of a newer node would close the channel
   * for all tasks.
   */
  @Test
  void messagesOfUnknownKindsAreIgnored() {
    ByteBuf unknown = Unpooled.buffer();
    new ProtobufWriter(unknown).number(1, 99).text(11, "of a newer node");

    assertThat(REPLIES.read(input(unknown))).isNull();
    assertThat(REQUESTS.read(input(unknown))).isNull();
  }

  /** Turns red when the count is trusted: an array of that length would be allocated. */
  @Test
  void resultCountAboveTheSizeOfTheResultsIsRejected() {
    var results = new Reply.Results(0, 3, new Payload(new byte[2]), List.of());
    byte[] partial = TaskMessages.bytes(REPLIES, new Reply.Partial(KEY, results, TIMING));
    byte[] finished = TaskMessages.bytes(REPLIES, new Reply.Finished(KEY, results, TIMING, null));

    for (byte[] reply : List.of(partial, finished)) {
      assertThatThrownBy(() -> REPLIES.read(new ProtobufReader(reply)))
          .isInstanceOf(ProtocolFailure.class)
          .hasMessage("the reply claims 3 results in 2 bytes");
    }
  }

  @Test
  void messageWithoutAKindIsRejected() {
    ByteBuf none = Unpooled.buffer();
    new ProtobufWriter(none).number(4, 1);

    assertThatThrownBy(() -> REPLIES.read(input(none)))
        .isInstanceOf(ProtocolFailure.class)
        .hasMessage("the reply has no kind (field 1)");
    assertThatThrownBy(() -> REQUESTS.read(input(none)))
        .isInstanceOf(ProtocolFailure.class)
        .hasMessage("the request has no kind (field 1)");
  }

  /**
   * Turns red when an unknown reason is an error: one rejection by a newer node would close the
   * channel for all tasks.
   */
  @Test
  void unknownRejectionReasonReadsAsQueueFull() {
    ByteBuf reason = Unpooled.buffer();
    new ProtobufWriter(reason).number(1, 4).text(11, "on fire").number(14, 5);

    assertThat(REPLIES.read(input(reason)))
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(Outcome.Reason.QUEUE_FULL);
              assertThat(refused.detail()).isEqualTo("on fire");
            });
  }

  /**
   * Turns red when a cancel or query can overtake its task, or when {@code Missing} can overtake an
   * earlier reply.
   */
  @Test
  void cancelQueryAndMissingDoNotOvertakeEarlierMessages() {
    assertThat(REQUESTS.keepsOrder(new Request.Cancel(KEY))).isTrue();
    assertThat(REQUESTS.keepsOrder(new Request.StatusQuery(List.of(KEY)))).isTrue();
    assertThat(REPLIES.keepsOrder(new Reply.Missing(KEY))).isTrue();
  }
}
