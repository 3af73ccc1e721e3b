package io.cusinart.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.UpClusters;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order in which commands without an address look for a cluster. */
final class EndpointTest {

  @TempDir private Path root;

  private Endpoint endpoint() {
    return new Endpoint(new UpClusters(root.resolve("registry")).finderIn(root));
  }

  /** Registers a cluster whose only node has this address, and returns its file. */
  private Path up(String directory, String address) throws IOException {
    Path folder = Files.createDirectories(root.resolve(directory));
    Path registry = Files.createDirectories(root.resolve("registry"));
    Files.writeString(registry.resolve("" + directory.length()), folder.toString());
    return Files.writeString(
        folder.resolve("cluster.json"),
        """
        {"pid": %s, "nodes": [{"name": "node-1", "state": "up", "endpoints": {"node": "%s"}}]}
        """
            .formatted(ProcessHandle.current().pid(), address));
  }

  private static String addressOf(Endpoint endpoint) {
    return endpoint.access().addresses().getFirst();
  }

  @Test
  void workingDirectoryPrecedesTheOnlyOtherUp() throws IOException {
    up("elsewhere", "a:1");
    assertThat(addressOf(endpoint())).isEqualTo("a:1");

    up("second", "b:1");
    assertThatThrownBy(() -> endpoint().access()).hasMessageContainingAll("several", "--dir");

    up("cusinart-data", "c:1");
    assertThat(addressOf(endpoint())).isEqualTo("c:1");
  }

  @Test
  void presetThatListensPrecedesAnUpElsewhere() throws IOException {
    try (var server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      String preset = "127.0.0.1:" + server.getLocalPort();
      up("elsewhere", "a:1");
      assertThat(addressOf(endpoint().orPreset(preset))).isEqualTo(preset);

      up("cusinart-data", "c:1");
      assertThat(addressOf(endpoint().orPreset(preset))).isEqualTo("c:1");
    }
  }

  @Test
  void presetThatDoesNotListenIsTheLastResort() throws IOException {
    try (var reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String preset = "127.0.0.1:" + reserved.getLocalPort();
      assertThat(addressOf(endpoint().orPreset(preset))).isEqualTo(preset);

      up("elsewhere", "a:1");
      assertThat(addressOf(endpoint().orPreset(preset))).isEqualTo("a:1");
    }
  }

  @Test
  void commandWhoseClusterHasStoppedDoesNotChangeToAnother() throws IOException {
    up("elsewhere", "a:1");
    Path file = up("cusinart-data", "c:1");
    Endpoint endpoint = endpoint();
    assertThat(addressOf(endpoint)).isEqualTo("c:1");

    Files.delete(file);

    assertThatThrownBy(endpoint::openClient)
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("cusinart-data");
  }
}
