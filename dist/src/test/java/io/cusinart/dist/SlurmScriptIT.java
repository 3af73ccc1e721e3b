package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script for Slurm, with two workers on this machine and a stand-in for {@code srun}. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class SlurmScriptIT {

  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      void main(String[] args) {
        try (var client = Cusinart.connect()) {
          IO.println(client.engine().submit((String text, TaskContext _) -> text + "!", args[0]).join());
        }
        System.exit(7);
      }
      """;

  @Test
  void theJobHasTheProgramsStatusAndLeavesOnlyLogs(@TempDir Path directory) throws IOException {
    try (var installation = new Installation(directory)) {
      Path work = installation.work();
      Files.writeString(work.resolve("App.java"), APP);
      Path data = Files.createDirectory(work.resolve("data"));
      Path bin = Files.createDirectory(work.resolve("bin"));
      Files.createSymbolicLink(bin.resolve("srun"), Path.of("src/test/srun.sh").toAbsolutePath());
      // The machine's own name need not be known to its resolver.
      Path hostname = Files.writeString(bin.resolve("hostname"), "#!/bin/sh\necho 127.0.0.1\n");
      Files.setPosixFilePermissions(hostname, PosixFilePermissions.fromString("rwx------"));

      String output =
          installation
              .exec(
                  "env",
                  "PATH=" + bin + ":" + System.getenv("PATH"),
                  "TMPDIR=" + data,
                  "CUSINART=" + installation.home().resolve("bin/cusinart"),
                  "SLURM_JOB_ID=1",
                  "SLURM_JOB_NUM_NODES=2",
                  "SLURM_MEM_PER_NODE=1000",
                  installation.home().resolve("deploy/slurm/submit.sh").toString(),
                  "App.java",
                  "a b")
              .awaitExit(7);

      assertThat(output).contains("2 workers are up", "a b!");
      assertThat(data).isEmptyDirectory();
      Path job = Path.of(output.replaceFirst("(?s).* --tls (.*?)/keys/program.*", "$1"));
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(job)))
          .isEqualTo("rwx------");
      try (Stream<Path> files = Files.list(job)) {
        assertThat(files)
            .hasSize(2)
            .allSatisfy(log -> assertThat(log).content().contains("has exited with status"));
      }
    }
  }
}
