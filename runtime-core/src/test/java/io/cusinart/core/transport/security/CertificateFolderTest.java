package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates the owner's certificate with the real {@code keytool}. */
@Tag("cluster")
final class CertificateFolderTest {

  @Test
  void twoCreatorsGetOneCertificateThatSuitsEveryNode(@TempDir Path root) {
    var places = new CertificateFolder(root.resolve("state/certificate"), root.resolve("tmp"));
    assertThat(places.find()).isEmpty();

    var other = CompletableFuture.supplyAsync(places::findOrCreate, Thread::startVirtualThread);
    Path folder = places.findOrCreate();

    assertThat(folder).isEqualTo(other.join()).isEqualTo(places.inHome());
    assertThat(root.resolve("state").toFile().list()).containsExactly("certificate");
    PeerIdentity owner = TlsIdentity.load(folder, InstantSource.system()).self();
    assertThat(owner.mayBeWorkerNamed(new NodeId("any"))).isTrue();
    assertThat(owner.may(Role.DEPLOY)).isTrue();
  }

  @Test
  void aFolderThatOthersCanReadIsNotUsed(@TempDir Path root) throws IOException {
    Path home = Files.createFile(root.resolve("no-folder")).resolve("state/certificate");
    Path planted = Files.createDirectory(root.resolve("tmp"));
    Files.createFile(planted.resolve(TlsIdentity.KEY_FILE));
    Files.setPosixFilePermissions(planted, PosixFilePermissions.fromString("rwxr-xr-x"));
    var places = new CertificateFolder(home, planted);

    assertThat(places.find()).isEmpty();
    assertThatThrownBy(places::findOrCreate)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll(planted.toString(), "not private", "XDG_STATE_HOME");
  }
}
