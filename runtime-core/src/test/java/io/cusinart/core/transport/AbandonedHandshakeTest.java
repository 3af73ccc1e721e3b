package io.cusinart.core.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TlsIdentity;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer that gives up its TLS handshake, as a busy member does after its timeout. */
final class AbandonedHandshakeTest {

  @Test
  void aHandshakeThatThePeerAbandonsIsNoFault(@TempDir Path directory) throws SSLException {
    TlsIdentity identity =
        TlsIdentity.load(TestAuthority.create("ours").node(directory, "a"), InstantSource.system());
    SSLEngine client = identity.clientEngine("localhost", 1);
    ByteBuffer sent = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), sent);
    client.closeOutbound();
    while (!client.isOutboundDone()) {
      client.wrap(ByteBuffer.allocate(0), sent);
    }

    assertThat(faultsAfter(identity, sent.flip())).isEmpty();
    assertThat(faultsAfter(identity, US_ASCII.encode("GET /user_canceled"))).hasSize(1);
  }

  private static List<String> faultsAfter(TlsIdentity identity, ByteBuffer input) {
    var owner = new RejectingOwner();
    var channel = new EmbeddedChannel();
    new ChannelBootstraps(identity).addTls(channel, true, Duration.ofMinutes(1), Runnable::run);
    channel.pipeline().addLast(new FrameDecoder(true), new Connection(owner, Peers.pool(), null));
    channel.pipeline().fireChannelActive();
    channel.writeInbound(Unpooled.wrappedBuffer(input));
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
    return owner.faults;
  }
}
