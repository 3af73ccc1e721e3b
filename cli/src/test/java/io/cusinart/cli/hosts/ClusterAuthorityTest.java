package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.cli.ca.ClusterAuthority;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterAuthorityTest {

  private final Instant now = Instant.now();

  @TempDir private Path profile;

  private Path certify(int daysAgo, String host) {
    return new ClusterAuthority(profile)
        .certify(
            new NodeId("ada"),
            Set.of(Role.NODE, Role.DEPLOY),
            List.of(host),
            now.minus(Duration.ofDays(daysAgo)));
  }

  @ParameterizedTest
  @ValueSource(ints = {330, 340, 1_000})
  void certificateIsRenewedOnlyInItsLastMonthOrLater(int age) throws IOException {
    Path file = certify(age, "fd00::1").resolve(TlsIdentity.CERTIFICATE_FILE);
    String first = Files.readString(file);
    var _ = certify(0, "fd00::1");
    assertThat(Files.readString(file).equals(first)).as("kept").isEqualTo(age < 335);
  }

  @Test
  void newAddressIsAddedToTheEarlierOnes() {
    var _ = certify(1, "10.0.0.1");
    assertThat(TlsIdentity.load(certify(0, "ada.example"), InstantSource.system()).self().hosts())
        .contains("10.0.0.1", "ada.example");
  }
}
