package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.terminal.NodeUpLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The functions of the script for Slurm. {@code SlurmScriptIT} runs the whole script. */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
final class SlurmFunctionsTest {

  @TempDir private Path directory;

  private String run(String commands) throws IOException, InterruptedException {
    String script = Files.readString(Path.of("../deploy/slurm/submit.sh"));
    String functions = script.substring(0, script.lastIndexOf("\n}\n") + 3);
    var builder = new ProcessBuilder("bash", "-c", functions + commands);
    builder.environment().keySet().retainAll(List.of("PATH"));
    Process bash = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(bash.waitFor()).as(output).isZero();
    return output.strip();
  }

  @ParameterizedTest
  @CsvSource({
    "CUSINART_OPTS=, -Xmx6000m",
    "CUSINART_OPTS=-XX:MaxRAMPercentage=82.5, -Xmx8250m",
    "CUSINART_OPTS=-Xms8G, -Xmx8192m",
    "CUSINART_OPTS=-Xms64m, -Xmx6000m",
    "SLURM_MEM_PER_NODE=1001, -Xmx601m",
    "SLURM_MEM_PER_NODE=0, ''",
    "JAVA_TOOL_OPTIONS=-Xmx9g, ''"
  })
  void heapIsAShareOfTheAllocationUnlessTheUserChooses(String variable, String heap)
      throws Exception {
    assertThat(run("SLURM_MEM_PER_NODE=10000 " + variable + " allocation_options 60"))
        .isEqualTo(heap);
  }

  @Test
  void seedIsReadFromTheLineThatANodePrints() throws Exception {
    Files.write(
        directory.resolve("worker-0.log"),
        List.of("a warning", new NodeUpLine("worker-0", "n1:41863", 1).text()));

    assertThat(run("directory=. && find_seed && echo $seed")).isEqualTo("n1:41863");
  }
}
