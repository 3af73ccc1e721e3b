package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The loop of editing, submitting and debugging a source file on a running {@code up}. */
@Tag("slow")
final class SubmitIT {
  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;
      import io.cusinart.sharding.entity.*;

      record Visit(int number) {}

      record Total(int sum) implements Entity<Total, Visit, Visit> {
        public Next<Total, Visit> on(Visit visit) {
          return save(new Total(sum + STEP), new Visit(sum + STEP));
        }
      }

      record Count() implements DistributedComputation<Integer, Visit> {
        public Visit execute(Integer divisor, TaskContext task) {
          var visits = task.state().<Visit>orSet("visits").blocking();
          visits.add(task.service(Entities.class).stored("total", new Total(0)).ask("all", new Visit(0)).join());
          System.out.println("tea é");
          return new Visit(visits.get().stream().mapToInt(Visit::number).sum() / divisor);
        }
      }

      void main(String[] args) {
        try (var client = Cusinart.connect()) {
          IO.println(client.engine().submit(new Count(), Integer.valueOf(args[0])).join());
        }
      }
      """;

  private static final String NESTED =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      record Descend() implements DistributedComputation<Integer, Integer> {
        public Integer execute(Integer depth, TaskContext task) throws InterruptedException {
          if (depth == 0) {
            System.out.println("waiting");
            new CountDownLatch(1).await();
          }
          return task.engine().submit(new Descend(), depth - 1).join();
        }
      }

      void main() {
        Cusinart.connect().engine().submit(new Descend(), 1).join();
      }
      """;

  @Test
  void anEditedProgramRunsWithoutARestartAndItsFailureIsReplayed(@TempDir Path directory)
      throws IOException {
    Path app = directory.resolve("App.java");
    try (var up = new UpProcess(directory, 1, "", "--service", "entities");
        var programs = new SubmittedPrograms(directory)) {
      Files.writeString(app, APP.replace("STEP", "1"));
      assertThat(programs.run(0, "submit", "" + app, "1"))
          .containsSubsequence("[node-1] tea é", "Visit[number=1]");

      Files.writeString(
          app, APP.replace("STEP", "10").replace("\n", "\r\n"), StandardCharsets.UTF_16);
      assertThat(programs.run(0, "submit", "--no-task-output", "" + app, "-1"))
          .contains("Visit[number=-12]")
          .noneMatch(line -> line.contains("tea"));

      assertThat(programs.run(1, "submit", "" + app, "0"))
          .anyMatch(line -> line.contains("cusinart replay"));
      String failure = up.run("replay").out().lines().toList().get(1);
      assertThat(failure).contains("App$Count", "ArithmeticException");
      assertThat(programs.run(1, "replay", failure.substring(0, failure.indexOf(' '))))
          .containsSubsequence("tea é", "java.lang.ArithmeticException: / by zero");

      JavaProcess nested =
          programs.start(
              "submit", "" + Files.writeString(directory.resolve("Nested.java"), NESTED));
      nested.awaitLine(
          "[node-1] waiting"::equals, "the output of a nested task", UpProcess.TIMEOUT);
      up.awaitOutput(
          "stack",
          "Nested$Descend",
          "Nested.java:10",
          "\n  t-",
          "CountDownLatch.await",
          "Nested.java:8");
    }
  }

  @Test
  void aFileThatCannotBeRunIsReported(@TempDir Path directory) throws IOException {
    Path broken = Files.writeString(directory.resolve("Broken.java"), "class Broken { int x = ; }");
    Path empty = Files.writeString(directory.resolve("Empty.java"), "class Empty {}");
    Path latin =
        Files.writeString(
            directory.resolve("Latin.java"), "class Café {}", StandardCharsets.ISO_8859_1);

    assertThat(CliResult.of("submit", "" + broken).err())
        .contains("Broken.java:1", "does not compile");
    assertThat(CliResult.of("submit", "" + empty).err()).contains("has no main method");
    assertThat(CliResult.of("submit", "" + latin).err()).contains("save it as UTF-8");
    assertThat(CliResult.of("submit", "Missing.java").err()).contains("does not exist");
  }
}
