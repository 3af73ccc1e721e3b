package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.JavaProcess;
import io.cusinart.testkit.process.ProcessGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose class path declares another version of Pekko. */
final class PekkoVersionIT {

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
