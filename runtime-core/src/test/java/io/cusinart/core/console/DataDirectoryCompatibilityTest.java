package io.cusinart.core.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the node's own files in a data directory of version 695df4e. The files never change. */
final class DataDirectoryCompatibilityTest {

  @Test
  void identityMembersAndSettingsOfTheFirstVersionAreRead(@TempDir Path directory)
      throws IOException {
    for (String name :
        List.of("node.id", "members", "settings", "settings.history", "settings.shared")) {
      try (InputStream file =
          requireNonNull(getClass().getResourceAsStream("/compatibility/data-695df4e/" + name))) {
        Files.copy(file, directory.resolve(name));
      }
    }
    try (var data = DataDirectory.open(directory, "cusinart", new NodeId("node-1"))) {
      assertThat(data.starts()).isEqualTo(2);
      assertThat(data.members().memory().port()).isEqualTo(26_919);
      assertThat(data.members().memory().others())
          .map(HostPort::port)
          .containsExactly(21_361, 27_027);
    }
    var shared = new ArrayList<Fact>();
    new SharedSettings(Configurators.in(directory), Optional.of(directory)).publishTo(shared::add);

    assertThat(shared).hasSize(2).asString().contains("8000", "least-loaded");
    assertThat(ChangeHistory.in(directory).last(9))
        .map(ChangeHistory.Entry::after)
        .containsExactlyInAnyOrder("8000", "least-loaded");
    assertThat(StoredSettings.in(directory).values().values())
        .containsExactly("8000", "least-loaded");
  }
}
