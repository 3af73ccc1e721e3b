package io.cusinart.cli.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cusinart.api.NodeId;
import io.cusinart.cli.ReleasedFiles;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the invitations, the invited user and worker, and the authority of a cluster of commit
 * a5481d3d. Their keys belong to this sample alone.
 */
final class InvitationCompatibilityTest {

  /** A time at which all certificates of the sample are valid. */
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private static final ClusterProfile.Node ADA =
      new ClusterProfile.Node("ada", "127.0.0.1:23450", "ada");

  private final Path directory;

  InvitationCompatibilityTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    ReleasedFiles.unpack("profiles-a5481d3d", directory);
  }

  /** Loading the identity would check it against the real clock, and fail once it has expired. */
  private void assertIdentity(Path folder, String name, String... roles) {
    CertificateSummary certificate =
        CertificateSummary.of(folder.resolve(TlsIdentity.CERTIFICATE_FILE));
    Path issued = directory.resolve("owner/ca").resolve(name);

    assertThat(certificate.name()).isEqualTo(name);
    assertThat(certificate.roles()).containsExactlyInAnyOrder(roles);
    for (String file :
        List.of(TlsIdentity.AUTHORITY_FILE, TlsIdentity.CERTIFICATE_FILE, TlsIdentity.KEY_FILE)) {
      assertThat(folder.resolve(file)).hasSameTextualContentAs(issued.resolve(file));
    }
  }

  private void assertUser(Path folder, String name) {
    ClusterProfile profile = ClusterProfile.read(folder).orElseThrow();

    assertThat(profile.nodes()).containsExactly(ADA);
    assertThat(profile.stopped()).isFalse();
    assertIdentity(profile.tls(), name, "submit", "observe", "deploy");
  }

  private void assertWorker(InvitedNode node, String name) {
    NodeSettings settings = node.applyTo(SettingsFile.read(node.settingsFile()).settings());

    assertThat(settings.name()).hasToString(name);
    assertThat(settings.cluster()).isEqualTo("sample");
    assertThat(settings.host()).isEqualTo("127.0.0.1");
    assertThat(settings.port()).isEqualTo(23_450);
    assertThat(settings.seeds()).containsExactly(ADA.address());
    assertIdentity(Path.of(settings.kernel().tls().directory()), name, "node", "deploy");
  }

  @Test
  void invitationsOfAUserAndOfAWorkerAreAccepted() {
    JoinCommand.accept(directory.resolve("gus.invitation"), directory.resolve("gus"), NOW);
    InvitedNode fay =
        InvitedNode.join(directory.resolve("fay.invitation"), directory.resolve("fay"), NOW);

    assertUser(directory.resolve("gus"), "gus");
    assertWorker(fay, "fay");
  }

  @Test
  void acceptedInvitationIsStoredWithAVersion() throws IOException {
    Path data = directory.resolve("fay");
    InvitedNode.join(directory.resolve("fay.invitation"), data, NOW);

    ReleasedFiles.assertVersioned(data.resolve("invitation/node.json"), () -> InvitedNode.in(data));
  }

  @Test
  void userAndWorkerThatHadAcceptedAnInvitationKeepTheirIdentities() {
    assertUser(directory.resolve("guest"), "eve");
    assertWorker(InvitedNode.in(directory.resolve("di")).orElseThrow(), "di");
  }

  @Test
  void authorityIssuesAFurtherCertificate() throws IOException, GeneralSecurityException {
    var authority = new ClusterAuthority(directory.resolve("owner"));
    PublicKey trusted = certificateIn(directory.resolve("guest/tls/authority.pem")).getPublicKey();

    Path folder = authority.certify(new NodeId("hal"), Set.of(Role.NODE), List.of("::1"), NOW);

    Certificate issued = certificateIn(folder.resolve(TlsIdentity.CERTIFICATE_FILE));
    assertThatCode(() -> issued.verify(trusted)).doesNotThrowAnyException();
  }

  private static Certificate certificateIn(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }
}
