package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.ReleasedFiles;
import io.cusinart.core.joining.client.ClusterProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the profiles that {@code up --hosts} and {@code down} of earlier releases have written. */
final class ProfileCompatibilityTest {

  @Test
  void newAuthorityReplacesTheCertificateOfTheUser(@TempDir Path directory) throws IOException {
    ReleasedFiles.unpack("profiles-a5481d3d", directory);
    Path owner = directory.resolve("owner");

    try (var store = ProfileStore.open(owner)) {
      String before = store.authorityDigest();
      store.deleteAuthority();
      store.certifyUser("dev", List.of());

      assertThat(store.authorityDigest()).isNotEmpty().isNotEqualTo(before);
      assertThat(owner.resolve("tls/authority.pem"))
          .hasSameTextualContentAs(owner.resolve("ca/authority.pem"));
      assertThat(owner.resolve("ca/eve")).doesNotExist();
    }
  }

  @Test
  void profileHasItsHostsServicesSettingsAndJvmOptions(@TempDir Path directory) throws IOException {
    ReleasedFiles.unpack("profiles-a5481d3d", directory);

    ClusterProfile profile = ClusterProfile.read(directory.resolve("owner")).orElseThrow();
    assertThat(profile.nodes())
        .containsExactly(new ClusterProfile.Node("ada", "127.0.0.1:23450", "ada"));
    assertThat(profile.stopped()).isTrue();

    try (var store = ProfileStore.open(profile.directory())) {
      HostInventory inventory = store.inventory().orElseThrow();
      assertThat(inventory.user()).isEqualTo("dev");
      assertThat(inventory.hosts()).containsExactly(new SshHost("ada", "127.0.0.1"));
      assertThat(inventory.size()).isEqualTo(1);
      assertThat(inventory.resizing()).isFalse();
      assertThat(inventory.options().services()).containsExactly("kvs");
      assertThat(inventory.options().jvm()).containsExactly("-Xmx96m", "-XX:TieredStopAtLevel=1");
      assertThat(inventory.options().libraries()).isEmpty();
      assertThat(inventory.options().paths()).isEqualTo(HostPaths.NONE);
      assertThat(inventory.waiting()).isEmpty();
      assertThat(inventory.retired()).isEmpty();
      assertThat(inventory.options().settings())
          .isEqualTo(
              Map.of("node.port", "23450", "cluster.name", "\"sample\"", "kvs.port", "23470"));
    }
  }

  @Test
  void profileOfVersionOneFindsItsHostAndKeepsAllOptionsWhenItIsSaved(@TempDir Path directory)
      throws IOException {
    ReleasedFiles.unpack("profiles-634a59b8", directory);
    Path owner = directory.resolve("owner/cusinart/profiles/default");
    Path hosts = owner.resolve("hosts.json");
    Files.writeString(hosts, Files.readString(hosts).replace("@SAMPLE@", ""));

    ClusterProfile profile = ClusterProfile.read(owner).orElseThrow();
    assertThat(profile.nodes())
        .containsExactly(new ClusterProfile.Node("ada", "127.0.0.1:23650", "ada"));

    try (var store = ProfileStore.open(owner)) {
      HostInventory inventory = store.inventory().orElseThrow();
      assertThat(inventory.user()).isEqualTo("dev");
      assertThat(inventory.size()).isOne();
      assertThat(inventory.hosts())
          .containsExactly(
              new SshHost("ada", "127.0.0.1", "/hosts/.local/share/cusinart/default/ada"));
      assertThat(inventory.options().services()).containsExactly("kvs");
      assertThat(inventory.options().jvm()).containsExactly("-Xmx128m", "-XX:TieredStopAtLevel=1");
      assertThat(inventory.options().paths()).isEqualTo(HostPaths.NONE);
      assertThat(inventory.options().settings())
          .isEqualTo(
              Map.of("node.port", "23650", "cluster.name", "\"sample\"", "kvs.port", "23670"));

      assertThat(store.save(inventory, new HostedSettings(inventory.options()), true))
          .isEqualTo(profile);
      assertThat(store.inventory()).contains(inventory);
    }
  }

  @Test
  void savedProfileGetsVersions(@TempDir Path directory) throws IOException {
    ReleasedFiles.unpack("profiles-a5481d3d", directory);
    Path owner = directory.resolve("owner");

    try (var store = ProfileStore.open(owner)) {
      HostInventory inventory = store.inventory().orElseThrow();
      ClusterProfile profile = store.save(inventory, new HostedSettings(inventory.options()), true);

      assertThat(store.inventory()).contains(inventory);
      assertThat(ClusterProfile.read(owner)).contains(profile);
      ReleasedFiles.assertVersioned(owner.resolve("hosts.json"), store::inventory);
      ReleasedFiles.assertVersioned(
          owner.resolve("profile.json"), () -> ClusterProfile.read(owner));
    }
  }
}
