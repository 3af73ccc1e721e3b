package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.ChannelSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages and replies that a channel cannot encode, or for which it has no room. */
final class UnsendableMessagesTest extends ChannelFixture {

  /**
   * A writer that fails for messages that start with '!', and runs out of memory for those that
   * start with 'm'.
   */
  private static final MessageWriter<byte[]> FAULTY =
      new MessageWriter<>() {
        @Override
        public int weigh(byte[] message) {
          return 1;
        }

        @Override
        public void write(byte[] message, io.netty.buffer.ByteBuf target) {
          target.writeBytes(message);
          if (message[0] == '!') {
            throw new IllegalStateException("a writer's own fault");
          }
          if (message[0] == 'm') {
            throw new OutOfMemoryError("made to fail");
          }
        }

        @Override
        public boolean keepsOrder(byte[] message) {
          return false;
        }
      };

  private CommunicationChannel<byte[], byte[]> faultyChannel() {
    var server = server(Peers.channel("none"));
    return resultOf(
        resources
            .node(Peers.pool())
            .negotiate(
                server.address(),
                MAGIC,
                new byte[0],
                stream ->
                    new CommunicationChannel<>(
                        stream,
                        new CommunicationChannel.Format<>(
                            FAULTY, Peers.READER, MAX_BYTES, MAX_BYTES),
                        Peers.channel("none"),
                        here)));
  }

  /**
   * Turns red (the channel stays open, and silent if the sender writes) when Outbox ignores errors
   * while encoding.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void channelThatLosesMessagesWhenMemoryRunsOutIsClosed(boolean bySender) {
    here.quiet = bySender;
    var channel = faultyChannel();

    Throwable thrown = catchThrowable(() -> channel.send(filled('m', 10)));

    assertThat(thrown instanceof OutOfMemoryError).isEqualTo(bySender);
    assertThat(resultOf(here.closed).kind()).isEqualTo(CloseReason.Kind.BROKEN);
    assertThat(channel.send(filled('x', 10))).isFalse();
  }

  /**
   * Turns red (the channel sends nothing more) when MessageFramer.write does not catch the writer's
   * exception.
   */
  @Test
  void messageThatCannotBeEncodedIsTheOnlyOneLost() throws Exception {
    var channel = faultyChannel();
    channel.send(filled('!', 10));
    channel.send(filled('x', 10));
    assertThat(nextMessage()).isEqualTo(filled('x', 10));
    // Its weight is 1, but it is too large for a frame.
    channel.send(filled('y', 300_000));
    assertThat(nextMessage()).isEqualTo(filled('y', 300_000));
    await().until(() -> channel.queuedBytes() == 0);
  }

  /** Turns red (ends only after 60 s) when MessageFramer does not report unsendable messages. */
  @Test
  void requestThatCannotBeEncodedFailsAtOnceAsInvalid() {
    assertThatThrownBy(
            () -> resultOf(faultyChannel().request(filled('!', 10), Duration.ofSeconds(60))))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("could not be encoded: ")
        .hasMessageEndingWith("a writer's own fault");
  }

  private CommunicationChannel<byte[], byte[]> channelToFaultyNode(ChannelSettings settings) {
    var server = resources.node(Peers.pool());
    server.registerHandler(
        MAGIC,
        (stream, opening) ->
            new CommunicationChannel<>(
                stream,
                new CommunicationChannel.Format<>(FAULTY, Peers.READER, MAX_BYTES, MAX_BYTES),
                settings,
                there));
    return resultOf(Peers.open(resources.node(Peers.pool()), server.address(), here));
  }

  /** Turns red (ends only after 60 s) when CommunicationChannel.reply does not send a failure. */
  @Test
  void callerLearnsAtOnceThatAReplyCannotBeEncoded() {
    var channel = channelToFaultyNode(Peers.channel("none"));

    assertThatThrownBy(() -> resultOf(channel.request(filled('!', 10), Duration.ofSeconds(60))))
        .isInstanceOf(ReplyLostException.class)
        .hasMessageContaining(" could not send its reply: a message to ")
        .hasMessageEndingWith("a writer's own fault");
    assertThat(resultOf(channel.request(filled('x', 9), Duration.ofSeconds(9)))).hasSize(9);
  }

  @Test
  void callerLearnsAtOnceThatAReplyIsTooLarge() {
    var channel = channel();
    there.onRequest = (message, reply) -> reply.accept(new byte[MAX_BYTES + 1]);

    assertThatThrownBy(() -> resultOf(channel.request(new byte[1], Duration.ofSeconds(60))))
        .isInstanceOf(ReplyLostException.class)
        .hasMessageContaining("could not send its reply: a message of 4194305 bytes");
  }

  /** Turns red (ends only after 60 s) when replies that find no room are dropped. */
  @Test
  void callerLearnsAtOnceThatAReplyFindsNoRoom() {
    var channel = channelToFaultyNode(new ChannelSettings("none", 1_024, 64L * 1_024));
    var first = new CompletableFuture<Consumer<? super byte[]>>();
    there.onRequest =
        (message, reply) -> {
          if (!first.complete(reply)) {
            // These wait until this method returns, since the event loop writes them.
            for (int i = 0; i < 1_100; i++) {
              first.join().accept(message);
            }
            reply.accept(message);
          }
        };
    var calls =
        List.of(
            channel.request(new byte[] {1}, Duration.ofSeconds(60)),
            channel.request(new byte[] {2}, Duration.ofSeconds(60)));

    assertThat(resultOf(calls.getFirst())).containsExactly(2);
    assertThatThrownBy(() -> resultOf(calls.getLast()))
        .isInstanceOf(ReplyLostException.class)
        .hasMessageEndingWith(
            "more than cusinart.transport.max-queued-bytes wait for the requester");
  }
}
