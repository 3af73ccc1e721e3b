package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.MIB;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.transport.Peers.RecordingListener;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages, requests and replies between two nodes in this JVM. */
@Tag("slow")
final class CommunicationChannelTest extends ChannelFixture {

  private static byte[] numbered(int sender, int number) {
    return ByteBuffer.allocate(9).put((byte) 'o').putInt(sender).putInt(number).array();
  }

  /**
   * A reader that does not know messages that start with 'n', as if they were of a newer version.
   */
  private static final MessageReader<byte[]> OLD_READER =
      source -> {
        byte[] message = source.rest();
        return message.length > 0 && message[0] == 'n' ? null : message;
      };

  private CommunicationChannel<byte[], byte[]> channelBetweenOldNodes() {
    var old = new CommunicationChannel.Format<>(Peers.WRITER, OLD_READER, MAX_BYTES, MAX_BYTES);
    var server = resources.node(Peers.pool());
    server.registerHandler(
        MAGIC,
        (stream, opening) -> new CommunicationChannel<>(stream, old, Peers.channel("none"), there));
    return resultOf(
        resources
            .node(Peers.pool())
            .negotiate(
                server.address(),
                MAGIC,
                new byte[0],
                stream -> new CommunicationChannel<>(stream, old, Peers.channel("none"), here)));
  }

  /** Turns red when the channel closes or passes null to its listener. */
  @Test
  void messageOfANewerVersionIsSkippedAndOthersArrive() throws Exception {
    var channel = channelBetweenOldNodes();
    channel.send(filled('n', 3));
    channel.send(filled('n', MIB));
    channel.send(filled('o', 2));

    assertThat(nextMessage()).isEqualTo(filled('o', 2));
    assertThat(there.closed).isNotDone();
  }

  @Test
  void replyOfANewerVersionFailsItsRequest() {
    var channel = channelBetweenOldNodes();
    there.onRequest = (message, reply) -> reply.accept(filled(message.length == 1 ? 'n' : 'o', 1));

    assertThatThrownBy(() -> resultOf(channel.request(new byte[] {'o'}, Duration.ofSeconds(9))))
        .isInstanceOf(ProtocolFailure.class)
        .hasMessageEndingWith("sent a reply that this version does not know");
    assertThat(resultOf(channel.request(filled('o', 2), Duration.ofSeconds(9))))
        .isEqualTo(filled('o', 1));
  }

  @Test
  void messagesOfManyThreadsArriveInTheOrderOfEachThread() throws Exception {
    int senders = 8;
    int each = 2_000;
    var channel = channel();
    try (var threads = Executors.newFixedThreadPool(senders)) {
      for (int sender = 0; sender < senders; sender++) {
        int me = sender;
        threads.execute(() -> {
          for (int i = 0; i < each; i++) {
            assertThat(channel.send(numbered(me, i))).isTrue();
          }
        });
      }
    }
    var next = new HashMap<Integer, Integer>();
    for (int count = 0; count < senders * each; ) {
      for (byte[] message : there.batches.poll(10, TimeUnit.SECONDS)) {
        int sender = ByteBuffer.wrap(message).getInt(1);
        assertThat(ByteBuffer.wrap(message).getInt(5)).isEqualTo(next.getOrDefault(sender, 0));
        next.merge(sender, 1, Integer::sum);
        count++;
      }
    }
    await().until(() -> channel.queuedBytes() == 0);
  }

  /** Turns red when MessageFramer.nextBatch writes one message into each frame. */
  @Test
  void messagesQueuedWhileTheEventLoopIsBusyShareAFrame() throws Exception {
    var busy = new CountDownLatch(1);
    var resumed = new CountDownLatch(1);
    var asked = new CompletableFuture<Consumer<? super byte[]>>();
    there.onRequest = (message, reply) -> asked.complete(reply);
    var channel = channel();
    var _ =
        channel
            .request(new byte[1], Duration.ofSeconds(9))
            .thenRun(() -> {
              busy.countDown();
              awaitQuietly(resumed);
            });
    resultOf(asked).accept(new byte[1]);
    awaitQuietly(busy);
    for (int i = 0; i < 100; i++) {
      channel.send(numbered(0, i));
    }
    resumed.countDown();

    assertThat(there.batches.poll(10, TimeUnit.SECONDS)).hasSize(100);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        1,
        MessageFramer.LARGE,
        MessageFramer.LARGE + 1,
        FrameEncoder.TARGET_BODY - 1,
        FrameEncoder.TARGET_BODY,
        FrameEncoder.TARGET_BODY + 1,
        FrameEncoder.MAX_BODY,
        FrameEncoder.MAX_BODY + 1,
        3 * MIB + 7,
        MAX_BYTES
      })
  void messagesOfAnyLengthArriveWithEveryCompression(int length) throws Exception {
    for (String compression : List.of("none", "lz4", "zstd")) {
      var channel = channel(Peers.channel(compression));
      byte[] random = new byte[length];
      new Random(length).nextBytes(random);
      random[0] = 'x';
      assertThat(channel.send(random)).isTrue();
      assertThat(nextMessage()).isEqualTo(random);
      assertThat(channel.send(filled('x', length))).isTrue();
      assertThat(nextMessage()).isEqualTo(filled('x', length));
      assertThat(channel.send(new byte[0])).isTrue();
      assertThat(nextMessage()).isEmpty();
      await().until(() -> channel.queuedBytes() == 0);
    }
  }

  /** Turns red (the peer closes the channel) when SendQueue.offer does not check the weight. */
  @Test
  void messageAboveTheLimitIsRejectedAndTheChannelStaysOpen() throws Exception {
    var channel = channel();
    byte[] tooMuch = new byte[MAX_BYTES + 1];

    assertThatThrownBy(() -> channel.send(tooMuch))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageMatching(
            "a message of 4194305 bytes to /127.0.0.1:\\d+ exceeds the limit of 4194304;"
                + " send less, or raise cusinart.serialization.max-bytes on all nodes");
    assertThatThrownBy(() -> resultOf(channel.request(tooMuch, Duration.ofSeconds(1))))
        .isInstanceOf(RuntimeFailure.Invalid.class);
    channel.send(new byte[] {1});
    assertThat(nextMessage()).containsExactly(1);
  }

  /** Turns red when MessageFramer.nextSmall sets aside no message, or every message. */
  @Test
  void smallMessagesOvertakeLargeOnesUnlessTheyKeepTheirOrder() throws Exception {
    var channel = channel();
    var reply = new CompletableFuture<Runnable>();
    there.onRequest = (message, answer) -> reply.complete(() -> answer.accept(message));
    // Sent on the event loop, so that all three wait before the first is written.
    channel
        .request(new byte[1], Duration.ofSeconds(9))
        .thenRun(() ->
            List.of('L', 'o', 's')
                .forEach(each -> channel.send(filled((char) each, each == 'L' ? MAX_BYTES : 2))));
    resultOf(reply).run();
    var order = new StringBuilder();
    while (order.length() < 3) {
      there.batches.poll(10, TimeUnit.SECONDS).forEach(each -> order.append((char) each[0]));
    }

    assertThat(order.toString()).isEqualTo("sLo");
  }

  @Test
  void requestArrivesAfterTheMessagesSentBeforeIt() throws Exception {
    var channel = channel();
    var order = new StringBuilder(); // only appended to by the receiver's event loop
    there.onMessages = batch -> batch.forEach(each -> order.append((char) each[0]));
    there.onRequest =
        (message, reply) -> {
          order.append((char) message[0]);
          reply.accept(message);
        };
    for (int i = 0; i < 1_000; i++) {
      channel.send(filled('a', 1));
      var reply = channel.request(filled('b', 1), Duration.ofSeconds(9));
      if (i % 50 == 0) {
        resultOf(reply);
      }
    }
    resultOf(channel.request(filled('c', 1), Duration.ofSeconds(9)));

    // Turns red when CommunicationChannel.read does not deliver the gathered messages before a
    // request.
    assertThat(order.toString()).isEqualTo("ab".repeat(1_000) + "c");
  }

  @Test
  void requestsAreAnsweredOrFailOnTimeoutAndClose() throws Exception {
    var channel = channel();
    assertThat(resultOf(channel.request(new byte[] {7}, Duration.ofSeconds(9)))).containsExactly(7);
    byte[] large = filled('r', MAX_BYTES);
    assertThat(resultOf(channel.request(large, Duration.ofSeconds(9)))).isEqualTo(large);

    there.onRequest =
        (message, reply) -> {
          reply.accept(message);
          reply.accept(message); // The second reply is dropped.
        };
    assertThat(resultOf(channel.request(new byte[] {8}, Duration.ofSeconds(9)))).containsExactly(8);
    there.onRequest = (message, reply) -> {};
    assertThatThrownBy(() -> resultOf(channel.request(new byte[1], Duration.ofMillis(50))))
        .hasCauseInstanceOf(TimeoutException.class)
        .hasMessageContaining("did not reply within 50 ms");
    var first = channel.request(new byte[1], Duration.ofSeconds(60));
    var second = channel.request(new byte[1], Duration.ofSeconds(60));
    channel.close();
    for (var each : List.of(first, second)) {
      assertThatThrownBy(() -> resultOf(each)).isInstanceOf(ReplyLostException.class);
    }
    Peers.assertFailsWith(
        channel.request(new byte[1], Duration.ofSeconds(60)),
        NegotiationFailure.Kind.CLOSED,
        "is closed");
    assertThat(resultOf(here.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
    assertThat(resultOf(there.closed).kind()).isEqualTo(CloseReason.Kind.PLANNED);
    assertThat(channel.send(new byte[1])).isFalse();
  }

  /** Turns red (send never returns false) when SendQueue.add does not count the bytes. */
  @Test
  void peerThatNeverReadsFillsOnlyItsOwnQueueAndIsGivenUp() throws Exception {
    var quick =
        resources.node(
            Peers.withIdleTimes(
                Duration.ofSeconds(9), Duration.ofMillis(300), Duration.ofMillis(1_500)));
    var accepted = new ArrayList<CommunicationChannel<byte[], byte[]>>();
    var listeners = new ArrayList<RecordingListener>();
    quick.registerHandler(
        MAGIC,
        (stream, opening) -> {
          listeners.add(new RecordingListener());
          accepted.add(
              new CommunicationChannel<>(
                  stream,
                  Peers.format(MAX_BYTES),
                  new ChannelSettings("none", 1_024, 2L * MIB),
                  listeners.getLast()));
          return accepted.getLast();
        });
    try (var raw = Peers.RawPeer.opened(quick.address())) {
      var stuck = accepted.getFirst();
      // A full queue may still empty into the buffers of the socket, until these are full too.
      long queuedAtRefusal =
          await()
              .pollInterval(Duration.ofMillis(1))
              .until(
                  () -> stuck.send(filled('x', MIB / 2)) ? 0L : stuck.queuedBytes(),
                  bytes -> bytes > 0);
      assertThat(queuedAtRefusal).isLessThanOrEqualTo(2L * MIB);

      var other = Peers.open(resources.node(Peers.pool()), quick.address(), here);
      assertThat(resultOf(resultOf(other).request(new byte[] {5}, Duration.ofSeconds(5))))
          .containsExactly(5);
      assertThat(resultOf(listeners.getFirst().closed).kind()).isEqualTo(CloseReason.Kind.SILENT);
      assertThat(stuck.queuedBytes()).isZero();
      assertThat(raw.socket.isConnected()).isTrue();
    }
  }

  /**
   * Turns red (a message larger than the queue can never be sent) when SendQueue.add makes no
   * exception for an empty queue.
   */
  @Test
  void emptyQueueAcceptsAMessageLargerThanItsLimit() throws Exception {
    var channel = channel(new ChannelSettings("none", 1_024, 64L * 1_024));

    assertThat(channel.send(filled('x', MIB))).isTrue();
    assertThat(nextMessage()).hasSize(MIB);
  }

  @Test
  void closedChannelReleasesItsQueuedMessages() {
    var channel = channel();
    for (int i = 0; i < 40; i++) {
      channel.send(filled('x', MIB));
      channel.send(new byte[10]);
    }
    channel.close();

    // Turns red when MessageFramer.discard does not subtract the dropped messages.
    await().until(() -> channel.queuedBytes() == 0);
    assertThat(Arrays.asList(resultOf(here.closed).kind(), resultOf(there.closed).kind()))
        .containsOnly(CloseReason.Kind.PLANNED);
  }

  @Test
  void messageLimitAboveTheMaximumArraySizeIsRejected() {
    assertThatThrownBy(() -> Peers.format(Integer.MAX_VALUE))
        .hasMessage("mostSent must be 1 to 2147352575 but is 2147483647");
  }
}
