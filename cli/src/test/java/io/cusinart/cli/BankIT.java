package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The first program of the guide to entities, which is killed together with a node. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class BankIT {

  private static final Path EXAMPLE = Path.of("../examples/Bank.java").toAbsolutePath();
  private static final String CONFIRM = "accounts.ask(id, new Confirm";
  private static final String HANG = "IO.println(\"credited\"); new CompletableFuture<>().join();";

  @TempDir Path directory;

  @Test
  void newRunCompletesHalfDoneTransfersWithoutTheirInputs() throws IOException {
    String source = Files.readString(EXAMPLE).replace(CONFIRM, HANG + CONFIRM);
    Path hanging = Files.writeString(directory.resolve("Bank.java"), source);
    try (var up = new UpProcess(directory, 3, "");
        var programs = new SubmittedPrograms(directory)) {
      JavaProcess first = programs.start("submit", hanging.toString());
      first.awaitLine("credited"::equals, "a credit without its confirmation", UpProcess.TIMEOUT);
      first.kill();
      up.injectFault("kill", "node-2");
      up.awaitOutput("entities overdue", "bank-account");

      assertThat(programs.run(0, "submit", EXAMPLE.toString(), "0"))
          .contains("nothing is pending; total: 5000000");
      assertThat(up.run("entities overdue").out()).contains("TYPE").doesNotContain("bank-account");
    }
  }
}
