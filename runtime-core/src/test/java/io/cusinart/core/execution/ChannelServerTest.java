package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplyCodec;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.RequestCodec;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Access to the channels of an executor. */
final class ChannelServerTest {

  private static final long INCARNATION = -7;
  private static final long OTHER = 8;
  private static final long MAX_BYTES = 1 << 20;

  private final StreamManager streams =
      StreamManager.start(NodeSettings.defaults().kernel().transport(), "127.0.0.1");
  private final ChannelServer server = ChannelServer.create(streams, INCARNATION, MAX_BYTES);

  @AfterEach
  void stop() {
    streams.close();
  }

  private void assertRejected(byte[] greeting, String why) {
    assertThatThrownBy(() ->
            streams
                .negotiate(
                    streams.address(),
                    ChannelServer.MAGIC,
                    greeting,
                    _ -> {
                      throw new IllegalStateException("accepted");
                    })
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            NegotiationFailure.class,
            failure -> assertThat(failure.kind()).isEqualTo(NegotiationFailure.Kind.STREAM_REFUSED))
        .hasMessageContaining(why);
  }

  // Turns red when the token or the incarnation is not checked.
  @Test
  void channelOpensOnlyWithAGrantedTokenOfThisIncarnation() {
    long token = server.grant((_, _) -> {}, _ -> {});

    assertRejected(ChannelServer.greeting(token + 1, INCARNATION, MAX_BYTES), "has restarted");
    assertRejected(ChannelServer.greeting(token, OTHER, MAX_BYTES), "another incarnation");
    assertRejected(new byte[23], "must be 24 bytes (token, incarnation, limit) but is 23");
    assertRejected(ChannelServer.greeting(token, INCARNATION, 0), "must be positive");
    server.revokeAll();
    assertRejected(ChannelServer.greeting(token, INCARNATION, MAX_BYTES), "has restarted");
  }

  // Turns red when grants are never removed: a long-lived node would run out of memory.
  @Test
  void oldestGrantIsRemovedBeyondTheLimit() {
    long oldest = server.grant((_, _) -> {}, _ -> {});
    for (int i = 0; i < ChannelServer.MAX_GRANTS; i++) {
      server.grant((_, _) -> {}, _ -> {});
    }

    assertRejected(ChannelServer.greeting(oldest, INCARNATION, MAX_BYTES), "has restarted");
  }

  // Turns red when a channel is closed without a flush.
  @Test
  void lingeringResultIsSentBeforeItsChannelIsClosed() throws Exception {
    var key = new AttemptKey(new TaskId(1, 1), 1, 1);
    var waitedLong = new Reply.Timing(TimeUnit.SECONDS.toNanos(1), 1);
    var result = new Reply.Completed(key, Payload.EMPTY, waitedLong, null);
    RequestHandler stopsAfterItsResult =
        (_, replies) -> {
          replies.tell(result);
          server.revokeAll();
        };
    var submitter = new ReplyCollector();

    open(server.grant(stopsAfterItsResult, _ -> {}), submitter).send(new Request.Cancel(key));

    assertThat(submitter.atClose.get(60, TimeUnit.SECONDS)).containsExactly(result);
  }

  private CommunicationChannel<Request, Reply> open(long token, ReplyCollector listener)
      throws Exception {
    var format =
        new CommunicationChannel.Format<>(
            RequestCodec.INSTANCE, ReplyCodec.INSTANCE, MAX_BYTES, MAX_BYTES);
    return streams
        .negotiate(
            streams.address(),
            ChannelServer.MAGIC,
            ChannelServer.greeting(token, INCARNATION, MAX_BYTES),
            stream ->
                new CommunicationChannel<>(stream, format, streams.settings().channel(), listener))
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
  }

  private static final class ReplyCollector implements ChannelListener<Request, Reply> {
    final CompletableFuture<List<Reply>> atClose = new CompletableFuture<>();
    private final List<Reply> received = new ArrayList<>();

    @Override
    public void onMessages(List<Reply> messages) {
      received.addAll(messages);
    }

    @Override
    public void onClosed(CloseReason reason) {
      atClose.complete(received);
    }
  }
}
