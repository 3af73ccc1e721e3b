package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The smallest program of the guide to entities, on a new cluster of real processes. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class AccountsIT {

  private static final Path EXAMPLE = Path.of("../examples/Accounts.java").toAbsolutePath();

  @TempDir Path directory;

  @Test
  void storedEntitiesNeedNoSetupAndInMemoryOnesNameTheirs() throws IOException {
    String source = Files.readString(EXAMPLE).replace(".stored(", ".inMemory(");
    Path inMemory = Files.writeString(directory.resolve("Accounts.java"), source);
    try (var _ = new UpProcess(directory, 1, "");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", EXAMPLE.toString())).contains("Balance[cents=200]");

      assertThat(programs.run(1, "submit", inMemory.toString()))
          .asString()
          .contains("no worker has declared the type of the in-memory entity [account/alice]");
    }
  }
}
