package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.TestAuthority.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's certificate must fit its host. */
final class NodeIdentityTest {

  private final TestAuthority authority = TestAuthority.create("ours");

  @TempDir private Path directory;

  private NodeSettings nodeAt(String host) {
    return NodeSettings.defaults().withName("a").withHost(host).withTls(directory.toString());
  }

  private void issueFor(String... hosts) {
    authority.write(directory, authority.issue(Order.of("a").at(hosts)));
  }

  @Test
  void workersAndClientsRefuseACertificateWithoutTheirHost() {
    issueFor("127.0.0.1", "a.example");

    NodeSettings joining = nodeAt("fd00::1").withSeeds(List.of("[fd00::2]:7000"));

    for (NodeSettings each : List.of(joining, joining.asClient())) {
      assertThatThrownBy(() -> NodeIdentity.of(each))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("certificate.pem lacks the host [fd00::1]")
          .hasMessageEndingWith("`cusinart ca issue a --force --host a.example --host fd00::1`");
    }
  }

  @Test
  void nodeThatRunsAloneStartsWithoutItsHost() {
    issueFor("127.0.0.1");
    NodeSettings alone = nodeAt("192.0.2.1");

    assertThat(NodeIdentity.of(nodeAt("0.0.0.0"))).isPresent();
    assertThat(NodeIdentity.of(alone)).isPresent();
    assertThatThrownBy(() -> NodeIdentity.of(alone.withSeeds(List.of("192.0.2.2:7000"))))
        .hasMessageContaining("lacks the host 192.0.2.1");
  }

  @Test
  void reloadKeepsTheOldCertificateIfTheNewOneLacksTheHost() {
    issueFor("192.0.2.1");
    TlsIdentity identity = NodeIdentity.of(nodeAt("192.0.2.1")).orElseThrow();

    issueFor("127.0.0.1");
    assertThat(identity.refresh()).isFalse();
    assertThat(identity.self().hosts()).containsExactly("192.0.2.1");

    issueFor("192.0.2.1", "a.example");
    assertThat(identity.refresh()).isTrue();
  }

  @Test
  void reachableBindAddressNeedsTls() {
    NodeSettings settings = ClusterToml.parse("cluster.toml", "node.bind = '0.0.0.0'").alone();

    assertThatThrownBy(() -> NodeIdentity.of(settings))
        .hasMessageStartingWith("cusinart.node.bind is 0.0.0.0, which others can reach");
  }

  @Test
  void nodeReadsTheCertificateOfAPeerThatRejectsItsOwn() throws IOException {
    Path ofPeer = authority.node(directory, "b");
    Path own = TestAuthority.create("theirs").node(directory, "a");
    Files.write(
        own.resolve(TlsIdentity.AUTHORITY_FILE),
        Files.readAllBytes(ofPeer.resolve(TlsIdentity.AUTHORITY_FILE)),
        StandardOpenOption.APPEND);
    TlsIdentity peer = TlsIdentity.load(ofPeer, InstantSource.system());
    TlsIdentity rejected = TlsIdentity.load(own, InstantSource.system());

    try (var streams =
        StreamManager.start(
            NodeSettings.defaults().kernel().transport(), "127.0.0.1", 0, Optional.of(peer))) {
      var address = new HostPort("127.0.0.1", streams.address().getPort());
      assertThat(NodeIdentity.expiryOfPeer(rejected, address)).contains(peer.expires());
    }
  }
}
