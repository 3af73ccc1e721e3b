package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The order in which objects are closed and replaced. The cases are in {@code Lives.java}. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class ActorLifecycleIT {

  @TempDir static Path directory;
  private static UpProcess up;
  private static SubmittedPrograms programs;

  @BeforeAll
  static void startCluster() throws IOException {
    try (InputStream source = ActorLifecycleIT.class.getResourceAsStream("/actors/Lives.java")) {
      Files.write(directory.resolve("Lives.java"), Objects.requireNonNull(source).readAllBytes());
    }
    up = new UpProcess(directory, 3, "", "--no-dashboard", "--service", "files");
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

  private static JavaProcess start(String name) {
    return programs.start(
        "submit", "" + directory.resolve("Lives.java"), name, "" + directory.resolve(name));
  }

  private static String awaitWorker(JavaProcess program) {
    return program
        .awaitLine(line -> line.startsWith("ready "), "ready", UpProcess.TIMEOUT)
        .substring("ready ".length());
  }

  private static String outputOf(JavaProcess program) {
    assertThat(program.awaitExit(UpProcess.TIMEOUT)).as("%s", program.lines()).isZero();
    return String.join("\n", program.lines());
  }

  @Test
  void plannedStopClosesObjectsWhileTheStoreWorksAndBeforeTheirSuccessorsStart() {
    JavaProcess program = start("stop");
    String worker = awaitWorker(program);

    JavaProcess restart = programs.start("restart", worker);

    assertThat(outputOf(program))
        .contains("lost: 0, generation: 1")
        .contains(
            "the actor Saved on %s has ended with its worker, and a new object replaces it"
                .formatted(worker))
        .containsPattern("The actor Unsaved may not have saved its state.*the disk is full");
    assertThat(restart.awaitExit(UpProcess.TIMEOUT)).as("%s", restart.lines()).isZero();
  }

  @Test
  void failingFactoryIsTriedAgainAndAnOldHandleLearnsOfTheEnd() {
    JavaProcess program = start("factory");
    String worker = awaitWorker(program);
    var _ = program.awaitLine(line -> line.contains("reading"), "reading", UpProcess.TIMEOUT);

    up.injectFault("kill", worker);

    assertThat(outputOf(program))
        .containsPattern("its restart will be tried again .*the database is down")
        .contains("read from run 5, generation: 1")
        .containsPattern("stale: .*Invalid: .*no later object lives");
  }
}
