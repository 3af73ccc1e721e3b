package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.testkit.process.FreePorts;
import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.JavaProcess;
import io.cusinart.testkit.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The profiler with a worker in another process. */
final class HotspotsIT {
  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      static long matches(int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
          found += Pattern.matches("(?:[a-z]+[.])+org", "example.org") ? 1 : 0;
        }
        return found;
      }

      void main() {
        var engine = Cusinart.connect().engine();
        engine.mapAll((Integer count, TaskContext _) -> matches(count), List.of(1, 2_000_000));
        System.exit(7);
      }
      """;

  private final ProcessGroup group = ProcessGroup.open();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    group.close();
  }

  private JavaProcess start(List<String> jvm, String... arguments) {
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs(jvm)
            .withDirectory(directory)
            .withArgs(List.of(arguments)));
  }

  private String startWorker(List<String> jvm) {
    String port = "" + FreePorts.pick(1).getFirst();
    start(jvm, "node", "--name", "a", "--port", port)
        .awaitLine(line -> line.contains(" is up"), "the worker", UpProcess.TIMEOUT);
    return "127.0.0.1:" + port;
  }

  @Test
  void aProgramThatExitsGetsItsHottestLineAndItsSlowestInputs() throws IOException {
    String at = startWorker(List.of("-Dcusinart.code.shipping=on"));
    Files.writeString(directory.resolve("App.java"), APP);

    JavaProcess program = start(List.of(), "submit", "--hotspots", "--at", at, "App.java");

    assertThat(program.awaitExit(UpProcess.TIMEOUT)).as("%s", program.lines()).isEqualTo(7);
    assertThat(String.join("\n", program.lines()))
        .containsSubsequence("hottest lines", "%  App.matches:7", "flame graph: ", "slowest");
  }

  @Test
  void aRuntimeWithoutTheRecorderStartsAndSaysWhatItLacks() {
    List<String> limited =
        List.of("--limit-modules=java.se,jdk.management,jdk.net,jdk.unsupported");
    String at = startWorker(limited);

    CliResult result = CliResult.of("hotspots", "--at", at, "--out", "" + directory);
    JavaProcess command = start(limited, "hotspots", "--at", at);

    assertThat(result.status()).isOne();
    assertThat(result.err()).contains("a is left out: its Java runtime lacks the module jdk.jfr");
    assertThat(command.awaitExit(UpProcess.TIMEOUT)).isOne();
    assertThat(command.lines()).singleElement().asString().contains("this command's Java runtime");
  }
}
