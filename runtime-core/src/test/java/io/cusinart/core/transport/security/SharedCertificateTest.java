package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.TestAuthority.Order;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The names, hosts and roles of replicas and clients that share a certificate. */
final class SharedCertificateTest {

  private final TestAuthority authority = TestAuthority.create("ours");

  @TempDir private Path directory;

  private static PeerIdentity shop(Role... roles) {
    return new PeerIdentity(new NodeId("shop"), Set.of(roles), Set.of());
  }

  private NodeSettings issue(String subject) {
    authority.write(directory, authority.issue(Order.ofSubject(subject)));
    return NodeSettings.defaults()
        .withHost("192.0.2.1")
        .withSeeds(List.of("192.0.2.2:7000"))
        .withTls(directory.toString());
  }

  @Test
  void replicasMayHaveAnySuffixAndAddressButNoOtherName() {
    PeerIdentity replicas = shop(Role.NODE, Role.REPLICAS);

    assertThat(Stream.of("shop", "shop-1", "shop-7d9f8b-x2x4z", "shop-1.driver-3f9a2c"))
        .allMatch(name -> replicas.mayBeNamed(new NodeId(name)));
    assertThat(Stream.of("shop2", "shopping-1", "shop.1", "Shop-1", "my-shop-1", "node"))
        .noneMatch(name -> replicas.mayBeNamed(new NodeId(name)));
    assertThat(replicas.isAt("192.0.2.1")).isTrue();
  }

  @Test
  void otherRolesDoNotIncludeReplicas() {
    PeerIdentity node = shop(Role.NODE, Role.DEPLOY);

    assertThat(node.mayBeNamed(new NodeId("shop-1"))).isFalse();
    assertThat(node.isAt("192.0.2.1")).isFalse();
    assertThat(shop(Role.REPLICAS).mayBeClient(true)).isFalse();
  }

  @Test
  void thinClientNeedsTheRoleNodeOrDeployWithShipping() {
    assertThat(shop(Role.NODE).mayBeClient(false)).isTrue();
    assertThat(shop(Role.DEPLOY).mayBeClient(true)).isTrue();
    assertThat(shop(Role.DEPLOY).mayBeClient(false)).isFalse();
    assertThat(shop(Role.SUBMIT, Role.OPERATE, Role.OBSERVE, Role.DEBUG).mayBeClient(true))
        .isFalse();
  }

  @Test
  void thinClientStartsWithoutAHostButNotWithTheRoleSubmit() {
    assertThat(NodeIdentity.ofThinClient(issue("CN=ada,OU=deploy").withName("ada"))).isPresent();
    assertThatThrownBy(() -> NodeIdentity.ofThinClient(issue("CN=ada,OU=submit").withName("ada")))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("a client needs the role node, or deploy");
  }

  @Test
  void nameWithTheClientSuffixIsValidOnlyForClientsOfThatCertificate() {
    NodeId name = shop(Role.NODE).clientName(0x3f9a2c);
    NodeSettings worker = issue("CN=shop,OU=node").withHost("127.0.0.1").withName(name.value());

    assertThat(name).hasToString("shop.client-3f9a2c");
    assertThat(shop(Role.DEPLOY).mayBeNamed(name)).isTrue();
    assertThat(shop(Role.SUBMIT).mayBeNamed(name)).isFalse();
    assertThat(shop(Role.NODE).mayBeNamed(new NodeId("bo.client-3f9a2c"))).isFalse();
    assertThat(NodeIdentity.of(worker.asClient())).isPresent();
    assertThatThrownBy(() -> NodeIdentity.of(worker))
        .hasMessageStartingWith("cusinart.node.name is shop.client-3f9a2c but");
  }

  @Test
  void replicaWithoutANameOfItsOwnTakesASuffixOrTheNameInItsDataDirectory() {
    NodeSettings unnamed = issue("CN=shop,OU=node,OU=replicas");
    Optional<NodeId> former = Optional.of(new NodeId("shop-7"));

    for (NodeSettings each : List.of(unnamed, unnamed.withName("shop"))) {
      NodeSettings named = NodeIdentity.withReplicaName(each, Optional::empty);
      assertThat(named.name().value()).matches("shop-[0-9a-f]{8}");
      assertThat(NodeIdentity.of(named)).isPresent();
      assertThat(NodeIdentity.withReplicaName(each, () -> former).name()).hasToString("shop-7");
    }
    assertThat(NodeIdentity.withReplicaName(unnamed.withName("shop-1"), () -> former).name())
        .hasToString("shop-1");
    assertThatThrownBy(() -> NodeIdentity.of(unnamed.withName("web")))
        .hasMessageEndingWith("use a name that begins with shop-, or remove the setting");
  }

  @Test
  void reloadKeepsTheOldCertificateIfTheNewOneIsNotOfReplicas() {
    NodeSettings replica = issue("CN=shop,OU=node,OU=replicas").withName("shop-1");
    TlsIdentity identity = NodeIdentity.of(replica.withHost("127.0.0.1")).orElseThrow();

    issue("CN=shop,OU=node");
    assertThat(identity.refresh()).isFalse();

    issue("CN=shop,OU=node,OU=replicas");
    assertThat(identity.refresh()).isTrue();
  }
}
