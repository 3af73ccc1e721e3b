package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.settings.ClusterToml;
import io.cusinart.process.JavaCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ports that {@code up} gives to services. */
final class ServicePortsTest {

  @TempDir private Path directory;
  private final List<String> notices = new ArrayList<>();

  private ServicePorts start(String toml, String... services) {
    return new ServicePorts(
        _ -> JavaCommand.of(FakeNode.class),
        directory,
        List.of(services),
        ClusterToml.parse("cluster.toml", toml).of(all -> all),
        notices::add);
  }

  private int kvsPort(ServicePorts ports, String node) {
    var spec = new NodeCommandFactory.NodeSpec(node, 1, List.of(), directory.resolve(node));
    return ports.command(spec).jvmArgs().stream()
        .filter(each -> each.startsWith("-Dcusinart.kvs.port="))
        .mapToInt(each -> Integer.parseInt(each.substring(each.indexOf('=') + 1)))
        .findFirst()
        .orElse(0);
  }

  @Test
  void eachNodeKeepsItsOwnPortAlsoIfTheFileGetsOtherLineEnds() throws IOException {
    ServicePorts first = start("", "kvs");
    List<Integer> ports = List.of(kvsPort(first, "node-1"), kvsPort(first, "node-2"));
    Path file = directory.resolve("ports");
    Files.writeString(file, Files.readString(file).replace("\n", "\r\n"));

    ServicePorts second = start("", "kvs");

    assertThat(ports)
        .doesNotHaveDuplicates()
        .containsExactly(kvsPort(second, "node-1"), kvsPort(second, "node-2"));
    assertThat(notices).isEmpty();
  }

  @Test
  void nodePortsAreKeptInTheSameFileAsThoseOfServices() {
    var nodes = new PortsFile(directory, notices::add);
    int first = nodes.nodePortOf("node-1");
    int kvs = kvsPort(start("", "kvs"), "node-1");
    int second = nodes.nodePortOf("node-2");

    var restarted = new PortsFile(directory, notices::add);

    assertThat(restarted.nodePortOf("node-1")).isEqualTo(first).isNotEqualTo(second);
    assertThat(restarted.nodePortOf("node-2")).isEqualTo(second);
    assertThat(kvsPort(start("", "kvs"), "node-1")).isEqualTo(kvs);
    assertThat(notices).isEmpty();
  }

  @Test
  void configuredPortIsThatOfTheFirstNode() {
    assertThat(kvsPort(start("kvs.port = 7000", "kvs"), "node-3")).isEqualTo(7_002);
  }

  @Test
  void portOfAnotherProgramIsReplacedWithANotice() throws IOException {
    int port = kvsPort(start("", "kvs"), "node-1");

    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(kvsPort(start("", "kvs"), "node-1")).isNotEqualTo(port);
    }
    assertThat(notices).singleElement().asString().endsWith("another program uses " + port);
  }

  @Test
  void serviceThatIsNoLongerEnabledIsPointedOut() {
    assertThat(kvsPort(start("", "kvs"), "node-1")).isPositive();

    assertThat(kvsPort(start(""), "node-1")).isZero();
    assertThat(notices).singleElement().asString().contains("add --service kvs");
  }
}
