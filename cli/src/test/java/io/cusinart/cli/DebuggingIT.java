package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds the bugs of {@code Orders.java} with {@code replay} and {@code stack}. */
@Tag("slow")
final class DebuggingIT {
  private static final String REPRODUCED = "the failure is reproduced";
  private static final String RETURNED = "the failure is not reproduced: the task has returned";

  @TempDir static Path directory;
  private static String source;
  private static UpProcess up;
  private static SubmittedPrograms programs;

  @BeforeAll
  static void startCluster() throws IOException {
    try (InputStream in = DebuggingIT.class.getResourceAsStream("/debugging/Orders.java")) {
      source = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    }
    Files.writeString(directory.resolve("Orders.java"), source);
    up = new UpProcess(directory, 1, "", "--no-dashboard");
    programs = new SubmittedPrograms(directory);
  }

  @AfterAll
  static void stopCluster() {
    programs.close();
    up.close();
  }

  private static String program() {
    return directory.resolve("Orders.java").toString();
  }

  /** Runs a case, and returns the task that has failed last. */
  private static String fail(String name) {
    var _ = programs.run(1, "submit", "-Dshop.order=317", program(), name);
    return latestFailure();
  }

  private static String latestFailure() {
    return up.run("replay").out().lines().toList().get(1).split(" ", 2)[0];
  }

  private static String edit(String before, String after) throws IOException {
    assertThat(source).contains(before);
    Path folder = Files.createTempDirectory(directory, "edit");
    return Files.writeString(folder.resolve("Orders.java"), source.replace(before, after))
        .toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"after-shuffle", "cached", "graph"})
  @Tag("long")
  void aTaskIsReplayedWithTheSharedResultsThatItDependsOn(String name) {
    assertThat(programs.run(1, "replay", fail(name)))
        .containsSubsequence(
            "on its worker, it ended with",
            "java.lang.NumberFormatException: For input string: \"1,250\"",
            REPRODUCED);
  }

  @Test
  @Tag("long")
  void aStageBeforeAShuffleFailsAgainUntilItsSourceIsFixed() throws IOException {
    String task = fail("before-shuffle");
    assertThat(programs.run(1, "replay", task)).contains(REPRODUCED);

    assertThat(programs.run(0, "replay", task, "--lib", edit("1,250", "1250")))
        .contains(RETURNED, "  the classes of --lib have replaced those with which the task ran")
        .anyMatch(line -> line.startsWith("result: 7 elements in "));

    String renumbered = edit("read.reduceByKey(", "read.map(each -> each).reduceByKey(");
    assertThat(String.join("\n", programs.run(1, "replay", task, "--lib", renumbered)))
        .contains("an edit must keep the lambdas of a class");
  }

  @Test
  @Tag("long")
  void aMissingPropertyIsNamedAndCanBePassed() {
    String task = fail("property");

    assertThat(programs.run(1, "replay", task))
        .containsSubsequence(
            "the failure is not reproduced: the task has thrown another exception",
            "  the program's system property shop.order is missing; pass it with -Dshop.order=VALUE");
    assertThat(programs.run(1, "replay", task, "-Dshop.order=317")).contains(REPRODUCED);
  }

  @Test
  @Tag("long")
  void emptyStateIsNamed() {
    assertThat(programs.run(0, "replay", fail("state")))
        .containsSubsequence(
            RETURNED, "  replicated state is empty, because it belongs to a new local node");
  }

  @Test
  void stackNamesTheInputThatHangsAndItsReplayHangsToo() {
    JavaProcess program =
        programs.start("submit", program(), "hang", "" + directory.resolve("hang"));
    program.awaitLine("[node-1] waiting"::equals, "the hanging input", UpProcess.TIMEOUT);
    up.awaitOutput("stack --threads", "input 317 of lookups", "locks and other threads on node-1");
    String line =
        up.run("stack")
            .out()
            .lines()
            .filter(each -> each.contains("input 317"))
            .findFirst()
            .orElseThrow();
    assertThat(line).containsPattern(", started \\d+:\\d\\d:\\d\\d ago");

    JavaProcess replay = programs.start("replay", line.split(" ", 2)[0]);
    replay.awaitLine("waiting"::equals, "the replay of that input", UpProcess.TIMEOUT);
    replay.kill();
    program.kill();
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout", "isolated"})
  @Tag("long")
  void aTimeoutNamesItsLineAndIsReplayedAfterTheProgram(String name) {
    List<String> lines = programs.run(1, "submit", program(), name, "" + directory.resolve(name));
    assertThat(lines).anyMatch(line -> line.contains("; it was at Orders.awaitReply(Orders.java:"));

    JavaProcess replay = programs.start("replay", latestFailure());
    replay.awaitLine(
        line ->
            line.contains("still runs at Orders.awaitReply(") && line.contains("as on its worker"),
        "the place of the replay",
        UpProcess.TIMEOUT);
    replay.kill();
  }
}
