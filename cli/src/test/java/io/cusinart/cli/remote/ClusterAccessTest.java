package io.cusinart.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ca.AuthorityDirectory;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterAccessTest {

  @TempDir private Path directory;

  private static String closedPort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  @Test
  void profileIsReadAsItWasWritten() {
    var profile =
        new ClusterProfile(
            directory.resolve("p"),
            List.of(
                new ClusterProfile.Node("ada", "10.0.0.1:7000", "me@ada"),
                new ClusterProfile.Node("bo", "[fd00::2]:7000", null)),
            true);
    assertThat(ClusterProfile.read(profile.directory())).isEmpty();
    profile.write();
    assertThat(ClusterProfile.read(profile.directory())).hasValue(profile);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "{}",
        "null",
        "{\"nodes\":[null]}",
        "{\"nodes\":[{}]}",
        "{\"nodes\":[{\"name\":\"a\",\"address\":\"a\"}]}"
      })
  void damagedProfileIsNamed(String json) throws IOException {
    Files.writeString(directory.resolve("profile.json"), json);
    assertThatThrownBy(() -> ClusterProfile.read(directory))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("profile.json cannot be read");
  }

  @Test
  void everyNodeOfAProfileIsTriedAndReported() throws IOException {
    Path certificate =
        AuthorityDirectory.createTemporary(directory.resolve("ca"), Duration.ofDays(2))
            .issueLocal("me", Duration.ofDays(1));
    Files.move(certificate, directory.resolve("tls"));
    List<ClusterProfile.Node> nodes =
        List.of(
            new ClusterProfile.Node("ada", closedPort(), null),
            new ClusterProfile.Node("bo", closedPort(), null));

    try (var access =
        ClusterAccess.of(new ClusterProfile(directory, nodes, false), NodeSettings.defaults())) {
      assertThat(access.settings().kernel().tls().enabled()).isTrue();
      assertThatThrownBy(access::connect)
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContainingAll("ada: ", "bo: ", "up --hosts ada");
    }
  }
}
