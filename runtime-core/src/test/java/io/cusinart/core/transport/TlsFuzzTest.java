package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TlsIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Feeds random bytes to a port with TLS: no stream may be offered before the peer has presented a
 * certificate.
 */
@ExtendWith(NoLeaks.class)
@Tag("slow")
final class TlsFuzzTest {

  @TempDir private Path directory;
  private TlsIdentity identity;

  @BeforeEach
  void load() {
    identity =
        TlsIdentity.load(TestAuthority.create("ours").node(directory, "a"), InstantSource.system());
  }

  private void feed(byte[] input) throws SSLException {
    var owner = new RejectingOwner();
    var channel = new EmbeddedChannel();
    new ChannelBootstraps(identity).addTls(channel, true, Duration.ofSeconds(5), Runnable::run);
    channel.pipeline().addLast(new FrameDecoder(true), new Connection(owner, Peers.pool(), null));
    channel.pipeline().fireChannelActive();
    channel.writeInbound(channel.alloc().directBuffer().writeBytes(input));
    channel.runPendingTasks();
    boolean refused = !channel.isOpen();
    for (ByteBuf out; (out = channel.readOutbound()) != null; ) {
      out.release();
    }
    channel.finishAndReleaseAll();
    assertThat(owner.asked).as("a stream was offered").isFalse();
    if (refused) {
      throw new SSLException(String.join("; ", owner.faults));
    }
  }

  /** Returns the first TLS record of a client, whole and truncated. */
  private Stream<byte[]> hellos() throws SSLException {
    SSLEngine client = identity.clientEngine("localhost", 1);
    ByteBuffer output = ByteBuffer.allocate(1 << 15);
    client.wrap(ByteBuffer.allocate(0), output);
    byte[] hello = Arrays.copyOf(output.array(), output.position());
    return Stream.of(hello, Arrays.copyOf(hello, hello.length / 2));
  }

  private Fuzz pipeline() throws SSLException {
    return Fuzz.of("tls", SSLException.class, this::feed).with(hellos());
  }

  @Test
  void randomTlsBytesNeverOpenAStream() throws Exception {
    pipeline().quickly();
  }

  @Test
  @Tag("long")
  void millionRandomTlsInputsNeverOpenAStream() throws Exception {
    pipeline().longer();
  }
}
