package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Actors of shipped programs on the workers of {@code up}. The cases are in {@code Losses.java}.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class SpawnedActorsIT {

  @TempDir static Path directory;
  private static UpProcess up;
  private static SubmittedPrograms programs;

  @BeforeAll
  static void startCluster() throws IOException {
    try (InputStream source = SpawnedActorsIT.class.getResourceAsStream("/actors/Losses.java")) {
      Files.write(directory.resolve("Losses.java"), Objects.requireNonNull(source).readAllBytes());
    }
    up = new UpProcess(directory, 3, "", "--no-dashboard");
    programs = new SubmittedPrograms(directory);
  }

  @AfterAll
  static void stopCluster() {
    programs.close();
    up.close();
  }

  @BeforeEach
  void awaitWorkers() {
    up.awaitOutput("status", "3 of 3 workers");
  }

  private static JavaProcess start(String name, String... options) {
    Stream<String> arguments =
        Stream.of("" + directory.resolve("Losses.java"), name, "" + directory.resolve(name));
    JavaProcess program =
        programs.start(
            "submit", Stream.concat(Stream.of(options), arguments).toArray(String[]::new));
    awaitLine(program, "ready");
    return program;
  }

  private static void awaitLine(JavaProcess program, String part) {
    var _ = program.awaitLine(line -> line.contains(part), part, UpProcess.TIMEOUT);
  }

  private static String outputOf(JavaProcess program) {
    assertThat(program.awaitExit(UpProcess.TIMEOUT)).as("%s", program.lines()).isZero();
    return String.join("\n", program.lines());
  }

  @Test
  void actorOfAKilledWorkerEndsUnlessItMayRestart() {
    JavaProcess program = start("kill");
    awaitLine(program, "calling");

    up.injectFault("kill", "node-2");

    assertThat(outputOf(program))
        .contains("ended: the actor Counter on node-2 has ended: its worker has left")
        .containsPattern("running: .*Indeterminate: a call of the actor Counter on node-2 may or")
        .contains("restarted: 1 2")
        .containsPattern("close: .*Indeterminate: .*its close method may not have run")
        .containsPattern("later: .*Invalid: the actor Counter on node-2 has ended")
        .containsPattern("told: .*Invalid: a tell to the actor Counter on node-2 has failed")
        .contains("warning: a tell to the actor Counter on node-2 has failed");
  }

  @Test
  void storeOfTheExamplesKeepsItsKeysWhenAWorkerIsKilled() throws IOException {
    Path killed = directory.resolve("killed");
    String input =
        """
        int typed;

        String type() {
          int line = typed++;
          while (line == 30 && !Files.exists(Path.of("%s"))) {
            Thread.onSpinWait();
          }
          return line < 30 ? "set k" + line + " v" + line : line < 60 ? "get k" + (line - 30) : null;
        }
        """
            .formatted(killed);
    String example = Files.readString(Path.of("../examples/PairStore.java"));
    Path source =
        Files.writeString(
            directory.resolve("PairStore.java"), example.replace("IO.readln()", "type()") + input);
    JavaProcess program = programs.start("submit", "" + source);
    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .until(() -> Collections.frequency(program.lines(), "added") == 30);

    up.injectFault("kill", "node-3");
    Files.createFile(killed);

    assertThat(outputOf(program))
        .contains("dropped a copy: ")
        .containsSubsequence(IntStream.range(0, 30).mapToObj(i -> "\nv" + i).toList());
  }

  @Test
  @Tag("long")
  void restartNamesTheActorAndEndsItAfterTheLastTask() throws IOException {
    JavaProcess program = start("restart");
    up.awaitOutput(
        "status", "spawned actors on node-2: 1 CountDownLatch of client-", "1 Counter of client-");
    up.awaitOutput(
        "restart --dry-run node-2", "would wait for: 1", "spawned actors", "1 Counter of client-");

    JavaProcess restart = programs.start("restart", "node-2");
    awaitLine(restart, "takes no new tasks");
    Files.createFile(directory.resolve("restart.go"));

    assertThat(restart.awaitExit(UpProcess.TIMEOUT)).as("%s", restart.lines()).isZero();
    assertThat(outputOf(program)).contains("task: called");
    assertThat(directory.resolve("restart")).hasContent("closed");
  }

  @Test
  @Tag("long")
  void isolatedTaskWaitsForItsTellsAndFailsWithThem() {
    assertThat(outputOf(start("tells", "--isolate")))
        .contains("count: 40000")
        .containsPattern("failed: .*by zero \\(in a tell to the actor Counter");
  }

  @Test
  @Tag("long")
  void actorOfAnIsolatedProgramEndsWhenTheProgramIsStopped() {
    JavaProcess program = start("stay", "--isolate");
    assertThat(program.lines()).contains("ready [1]");

    program.terminate();

    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .untilAsserted(() -> assertThat(directory.resolve("stay")).hasContent("closed"));
    assertThat(up.run("status").out()).doesNotContain("spawned actors on node-1");
  }
}
