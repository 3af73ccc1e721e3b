package io.cusinart.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Priority;
import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.transport.MessageWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the fields of requests and replies that only tasks with shared results have. */
final class SharedResultWireTest {

  private static final AttemptKey KEY = new AttemptKey(new TaskId(7, 8), 1, 9);

  private static <M> ProtobufReader written(MessageWriter<M> codec, M message) {
    ByteBuf buffer = Unpooled.buffer();
    codec.write(message, buffer);
    return new ProtobufReader(ByteBufUtil.getBytes(buffer));
  }

  @Test
  void locationsAndTheMarkOfARecomputationReadBackEqual() {
    var bytes = new Payload(new byte[] {1, 2, 3});
    for (Origin origin : List.of(Origin.NONE.withInputs(bytes), Origin.NONE.asRecomputation())) {
      var request =
          new Request.RunTask(KEY, 1, 2, false, Priority.NORMAL, bytes, bytes, null, 0, origin);

      assertThat(RequestCodec.INSTANCE.read(written(RequestCodec.INSTANCE, request)))
          .isEqualTo(request);
      assertThat(origin.below(KEY.task())).isEqualTo(Origin.NONE.below(KEY.task()));
    }
  }

  @Test
  void missingCopiesReadBackEqual() {
    var reply = new Reply.Recalled(KEY, 0, List.of(new AttemptKey(new TaskId(7, 2), 0, 5)), false);

    assertThat(ReplyCodec.INSTANCE.read(written(ReplyCodec.INSTANCE, reply))).isEqualTo(reply);
  }
}
