package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static io.cusinart.core.transport.Peers.MIB;
import static io.cusinart.core.transport.Peers.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.transport.Peers.RecordingListener;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes in this JVM, and a channel between them whose ends record their events. */
@ExtendWith(NoLeaks.class)
abstract class ChannelFixture {

  static final int MAX_BYTES = 4 * MIB;

  @RegisterExtension final TestResources resources = new TestResources();
  final RecordingListener there = new RecordingListener();
  final RecordingListener here = new RecordingListener();

  StreamManager server(ChannelSettings settings) {
    var server = resources.node(Peers.pool());
    server.registerHandler(
        MAGIC,
        (stream, opening) ->
            new CommunicationChannel<>(stream, Peers.format(MAX_BYTES), settings, there));
    return server;
  }

  CommunicationChannel<byte[], byte[]> channel(ChannelSettings settings) {
    var server = server(settings);
    return resultOf(
        resources
            .node(Peers.pool())
            .negotiate(
                server.address(),
                MAGIC,
                new byte[0],
                stream ->
                    new CommunicationChannel<>(stream, Peers.format(MAX_BYTES), settings, here)));
  }

  CommunicationChannel<byte[], byte[]> channel() {
    return channel(Peers.channel("none"));
  }

  byte[] nextMessage() throws InterruptedException {
    List<byte[]> batch = there.batches.poll(10, TimeUnit.SECONDS);
    assertThat(batch).hasSize(1);
    return batch.getFirst();
  }

  static byte[] filled(char first, int length) {
    byte[] message = new byte[length];
    message[0] = (byte) first;
    return message;
  }
}
