package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ddata.protobuf.ReplicatedDataSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits that came with Pekko 1.7.1, in a node's configuration without TLS. */
@Tag("cluster")
@Tag("slow")
final class PekkoLimitsTest {
  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "limits",
          ConfigFactory.load(
              ConfigFactory.parseString(
                      "pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }")
                  .withFallback(ConfigFactory.parseResources("cusinart-node.conf"))));

  @AfterAll
  static void stop() {
    var _ = SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private static byte[] compressZeros(int mebibytes) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      for (int i = 0; i < mebibytes; i++) {
        out.write(new byte[1 << 20]);
      }
    }
    return bytes.toByteArray();
  }

  @Test
  void gossipMayExpandTo64Mebibytes() throws IOException {
    var serializer = new ReplicatedDataSerializer((ExtendedActorSystem) SYSTEM);

    assertThat(serializer.decompress(compressZeros(64)).length).isEqualTo(64 << 20);
    assertThatThrownBy(() -> serializer.decompress(compressZeros(65)))
        .hasMessageContaining("max-decompressed-size");
  }

  @Test
  void headerOfAnOversizedFrameClosesTheConnection() throws IOException {
    int port = Cluster.get(SYSTEM).selfAddress().getPort().orElseThrow();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(60_000);
      // Artery's magic number, the ordinary stream, and a length of 16 MiB.
      socket.getOutputStream().write(HexFormat.of().parseHex("414b4b41" + "02" + "00000001"));

      assertThat(isClosedByPeer(socket)).isTrue();
    }
  }

  private static boolean isClosedByPeer(Socket socket) throws IOException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketException _) {
      return true;
    }
  }
}
