package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Messages that may wait for others. */
final class LingerTest extends ChannelFixture {
  private static final byte[] PATIENT = filled('l', 1);
  private static final byte[] URGENT = filled('u', 1);
  private static final Duration FOREVER = Duration.ofDays(1);

  private record LingeringWriter(Duration linger) implements MessageWriter<byte[]> {
    @Override
    public int weigh(byte[] message) {
      return message.length;
    }

    @Override
    public void write(byte[] message, ByteBuf target) {
      target.writeBytes(message);
    }

    @Override
    public boolean keepsOrder(byte[] message) {
      return false;
    }

    @Override
    public long lingerNanos(byte[] message) {
      return message[0] == PATIENT[0] ? linger.toNanos() : 0;
    }
  }

  private CommunicationChannel<byte[], byte[]> channel(Duration linger) {
    var settings = Peers.channel("none");
    var format =
        new CommunicationChannel.Format<>(
            new LingeringWriter(linger), Peers.READER, MAX_BYTES, MAX_BYTES);
    return resultOf(
        resources
            .node(Peers.pool())
            .negotiate(
                server(settings).address(),
                Peers.MAGIC,
                new byte[0],
                stream -> new CommunicationChannel<>(stream, format, settings, here)));
  }

  @Test
  void lingeringMessagesLeaveInOrderWithTheNextUrgentOne() throws InterruptedException {
    var channel = channel(FOREVER);
    channel.send(PATIENT);
    channel.send(PATIENT);
    channel.send(URGENT);

    assertThat(there.batches.poll(10, TimeUnit.SECONDS)).containsExactly(PATIENT, PATIENT, URGENT);
  }

  @Test
  void eachLingeringMessageIsSentWhenItsTimeIsOver() throws InterruptedException {
    var channel = channel(Duration.ofMillis(1));
    for (int i = 0; i < 3; i++) {
      channel.send(PATIENT);
      assertThat(nextMessage()).isEqualTo(PATIENT);
    }
  }

  @Test
  void messageDoesNotLingerIfNoOtherIsExpected() throws InterruptedException {
    here.quiet = true;
    channel(FOREVER).send(PATIENT);

    assertThat(nextMessage()).isEqualTo(PATIENT);
  }

  @Test
  void flushedMessageSurvivesTheClose() throws InterruptedException {
    var channel = channel(FOREVER);
    channel.send(PATIENT);
    channel.flush();
    channel.close();

    assertThat(nextMessage()).isEqualTo(PATIENT);
  }
}
