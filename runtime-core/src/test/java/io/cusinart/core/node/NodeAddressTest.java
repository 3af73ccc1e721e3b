package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TestAuthority;
import io.cusinart.core.transport.security.TestAuthority.Order;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The rules for a node's host. Addresses of other machines are only compared, never contacted. */
final class NodeAddressTest {

  private static final NodeSettings TLS = NodeSettings.defaults().withTls("ca");
  private static final NodeSettings REMOTE =
      TLS.withSeeds(List.of("127.0.0.1:7000", "203.0.113.1:7000"));

  @Test
  void loopbackAndWildcardHostsAreRefusedWithASeedOnAnotherMachine() {
    for (String host : List.of("127.0.0.1", "127.0.1.1", "localhost", "0.0.0.0", "[::1]")) {
      NodeSettings settings = REMOTE.withHost(host).withBind("0.0.0.0");
      assertThatThrownBy(() -> NodeAddress.requireReachable(settings))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageStartingWith("cusinart.node.host is " + host + ", so the seed on 203.0.113.1")
          .hasMessageEndingWith("(--host)");
    }
  }

  @Test
  void otherHostsAndLocalSeedsAreAccepted() {
    for (NodeSettings each :
        List.of(TLS, TLS.withSeeds(List.of("127.0.0.2:7000")), REMOTE.withHost("203.0.113.2"))) {
      assertThatCode(() -> NodeAddress.requireReachable(each)).doesNotThrowAnyException();
    }
  }

  @Test
  void bindFailureNamesTheAddressOnlyIfItIsNotThisMachines() {
    var aboutPort = new RuntimeFailure.Invalid("the port is taken");

    assertThat(new NodeAddress(TLS, Optional.empty()).explainBindFailure(aboutPort))
        .isSameAs(aboutPort);
    assertThat(
            new NodeAddress(TLS.withHost("203.0.113.2"), Optional.empty())
                .explainBindFailure(aboutPort))
        .hasMessageStartingWith("cannot listen on 203.0.113.2, which is not an address of this")
        .hasMessageContaining("cusinart.node.bind");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void clientFollowsItsMachineOnceItsCertificateHasTheNewAddress(@TempDir Path directory)
      throws IOException {
    var authority = TestAuthority.create("ours");
    authority.write(directory, authority.issue(Order.of("node").at("127.0.0.2")));
    NodeSettings client =
        TLS.withTls("" + directory)
            .asClient()
            .withHost("127.0.0.2")
            .withSeeds(List.of("127.0.0.3:7000"));
    Optional<TlsIdentity> identity = NodeIdentity.of(client);
    var address = new NodeAddress(client, identity, InetAddress.ofLiteral("127.0.0.1")::equals);

    try (var streams = StreamManager.start(TLS.kernel().transport(), "127.0.0.2")) {
      var moved =
          new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), streams.address().getPort());
      assertThatThrownBy(() -> address.followMachine(streams))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageStartingWith("its address is now 127.0.0.1: ")
          .hasMessageContaining("lacks the host 127.0.0.1");

      authority.write(directory, authority.issue(Order.of("node").at("127.0.0.1")));
      assertThat(identity.orElseThrow().refresh()).isTrue();
      address.followMachine(streams);

      assertThat(address.settings().host()).isEqualTo("127.0.0.1");
      assertThat(streams.advertised()).isEqualTo(moved);
      try (var socket = new Socket(moved.getAddress(), moved.getPort())) {
        assertThat(socket.isConnected()).isTrue();
      }
    }
  }

  @Test
  void advertisedNameIsNotResolved() {
    try (var streams = StreamManager.start(TLS.kernel().transport(), "127.0.0.1")) {
      streams.advertise("node.example");

      assertThat(streams.advertised())
          .isEqualTo(
              InetSocketAddress.createUnresolved("node.example", streams.address().getPort()));
    }
  }
}
