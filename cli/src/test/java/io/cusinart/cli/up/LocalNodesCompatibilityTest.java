package io.cusinart.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.cli.ReleasedFiles;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the directories that {@code up} and a replica of commit 71629e25 have written. */
final class LocalNodesCompatibilityTest {

  /** A time at which the certificates of the sample are valid. */
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private final Path directory;

  LocalNodesCompatibilityTest(@TempDir Path temporary) throws IOException {
    ReleasedFiles.unpack("profiles-71629e25", temporary);
    directory = temporary.resolve("local");
  }

  @Test
  void nodeOfUpKeepsItsPort() throws IOException {
    int free = FreePorts.pick(1).getFirst();
    Path file = directory.resolve("up/ports");
    Files.writeString(file, Files.readString(file).replace("31651", "" + free));

    assertThat(new PortsFile(directory.resolve("up"), _ -> {}).nodePortOf("node-1"))
        .isEqualTo(free);
  }

  @Test
  void certificateOfReplicasPermitsTheNameInTheDataDirectory() {
    PeerIdentity shop =
        TlsIdentity.load(directory.resolve("ca/shop"), InstantSource.fixed(NOW)).self();

    assertThat(shop.isOfReplicas()).isTrue();
    assertThat(DataDirectory.nodeOf(directory.resolve("shop")).filter(shop::mayBeNamed))
        .contains(new NodeId("shop-c0ef879f"));
  }
}
