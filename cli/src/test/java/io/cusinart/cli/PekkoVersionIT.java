package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose class path declares another version of Pekko. */
final class PekkoVersionIT {

  @Test
  @Tag("slow")
  void actorSystemsOfANodeStartBesideAModuleOfAnotherPatchVersion(@TempDir Path directory)
      throws IOException {
    Path library = directory.resolve("pekko-stream-typed");
    Files.writeString(
        Files.createDirectories(library.resolve("META-INF")).resolve("MANIFEST.MF"),
        """
        Implementation-Title: pekko-stream-typed
        Implementation-Version: 1.7.0
        Implementation-Vendor-Id: org.apache.pekko
        """);

    try (var processes = ProcessGroup.open()) {
      JavaProcess node =
          processes.start(
              JavaCommand.of(Main.class)
                  .quickJvm()
                  .withClassPath(
                      library + File.pathSeparator + System.getProperty("java.class.path"))
                  .withDirectory(directory)
                  .plusJvmArgs("-Dcusinart.pekko.log.level=WARN")
                  .withArgs("kvs-server", "--name", "a", "--resp-port", "0", "--node-port", "0"));
      node.awaitLine(line -> line.contains("node a is up"), "its start", Duration.ofMinutes(2));

      assertThat(node.lines()).anyMatch(line -> line.contains("pekko-stream-typed"));
    }
  }

  @Test
  void nodeRefusesMixedModulesOfPekkoWithOneLine(@TempDir Path directory) throws IOException {
    Path library = Files.createDirectory(directory.resolve("library"));
    Files.writeString(library.resolve("version.conf"), "pekko.version = \"1.1.5\"");

    try (var processes = ProcessGroup.open()) {
      JavaProcess node =
          processes.start(
              JavaCommand.of(Main.class)
                  .quickJvm()
                  .withClassPath(
                      library + File.pathSeparator + System.getProperty("java.class.path"))
                  .withDirectory(directory)
                  .withArgs("node", "--name", "a", "--port", "0"));

      assertThat(node.awaitExit(Duration.ofMinutes(2))).isNotZero();
      assertThat(node.lines())
          .filteredOn(line -> line.contains("ekko"))
          .singleElement()
          .asString()
          .contains("Pekko must be", "pekko-actor 1.1.5 and pekko-actor-typed", "cusinart-bom");
    }
  }
}
