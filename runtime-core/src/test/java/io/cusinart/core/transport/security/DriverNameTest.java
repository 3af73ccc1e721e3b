package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The names that a node may have with the certificate of a worker. */
final class DriverNameTest {

  private static PeerIdentity certificate(String name, Role... roles) {
    return new PeerIdentity(new NodeId(name), Set.of(roles), Set.of());
  }

  @Test
  void aCertificateWithDeployCoversOnlyItsOwnDrivers() {
    PeerIdentity ada = certificate("ada", Role.NODE, Role.DEPLOY);
    NodeId driver = PeerIdentity.driverName(ada.name(), 0x3f9a2c);

    assertThat(driver).hasToString("ada.driver-3f9a2c");
    assertThat(ada.mayBeNamed(ada.name())).isTrue();
    assertThat(ada.mayBeNamed(driver)).isTrue();
    assertThat(certificate("ada", Role.NODE).mayBeNamed(driver)).isFalse();
    assertThat(Stream.of("bo", "bo.driver-3f9a2c", "ada.driver-", "ada.driver-3f9a2c.x"))
        .noneMatch(name -> ada.mayBeNamed(new NodeId(name)));
  }

  @Test
  void aWorkerWithTheLongestNameHasDrivers() {
    PeerIdentity worker = certificate("w".repeat(64), Role.NODE, Role.DEPLOY);

    assertThat(worker.mayBeNamed(PeerIdentity.driverName(worker.name(), -1))).isTrue();
  }
}
