package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The example {@code Index.java} on the workers of {@code up}, beside a program of another build.
 */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class NamedActorsIT {
  private static final Path EXAMPLE = Path.of("../examples/Index.java").toAbsolutePath();

  /** Types the word "even" for ever, in place of a terminal. */
  private static final String INPUT =
      """
      String type() {
        java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);
        return "even";
      }
      """;

  private static final String OTHER_BUILD =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      interface Shard {
        List<String> find(String word);

        int size();
      }

      void attempt(Runnable call) {
        try {
          call.run();
        } catch (RuntimeFailure.Invalid refused) {
          IO.println("refused: " + refused.getMessage());
        }
      }

      void main() {
        try (var cluster = Cusinart.connect()) {
          var actor = cluster.engine().named("index-0", Shard.class);
          attempt(() -> actor.as(Shard.class).size());
          attempt(() -> actor.call(shard -> shard.find("even")));
          while (true) {
            var found = new TreeSet<String>();
            for (int i = 0; i < 3; i++) {
              found.addAll(cluster.engine().named("index-" + i, Shard.class).as(Shard.class).find("odd"));
            }
            IO.println("odd: " + found);
            java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);
          }
        }
      }
      """;

  @TempDir Path directory;

  private String write(String name, String text) throws IOException {
    Files.createDirectories(directory.resolve(name).getParent());
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private static void awaitLine(JavaProcess program, String part) {
    var _ = program.awaitLine(line -> line.contains(part), part, UpProcess.TIMEOUT);
  }

  @Test
  void programsOfTwoBuildsShareTheIndexOfTheExamples() throws IOException {
    for (int i = 0; i < 6; i++) {
      var _ = write("documents/" + i, i % 2 == 0 ? "An even number" : "An odd number");
    }
    var _ = write("later/7", "Odd again");
    String typing =
        write("Index.java", Files.readString(EXAMPLE).replace("IO.readln()", "type()") + INPUT);
    try (var up =
            new UpProcess(directory, 3, "files.port = 0", "--no-dashboard", "--service", "files");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(
              programs.run(0, "submit", "" + EXAMPLE, "add", "" + directory.resolve("documents")))
          .contains("added 6 documents");
      JavaProcess spawner = programs.start("submit", typing, "find");
      awaitLine(spawner, "even: [0, 2, 4]");
      JavaProcess other = programs.start("submit", write("Other.java", OTHER_BUILD));
      awaitLine(other, "odd: [1, 3, 5]");

      spawner.kill();

      assertThat(programs.run(0, "submit", "" + EXAMPLE, "add", "" + directory.resolve("later")))
          .contains("added 1 documents");
      awaitLine(other, "odd: [1, 3, 5, 7]");
      assertThat(String.join("\n", other.lines()))
          .contains("refused: the actor's class Words does not implement Shard.size()")
          .contains("refused: the actor [index-0] was created by another build");
      up.awaitOutput("status", "Words [index-0]");
    }
  }

  @Test
  void exampleWithoutTheFileStoreIsToldHowToStartIt() throws IOException {
    try (var _ = new UpProcess(directory, 1, "", "--no-dashboard");
        var programs = new SubmittedPrograms(directory)) {
      List<String> lines = programs.run(1, "submit", "" + EXAMPLE, "find", "word");

      assertThat(String.join("\n", lines))
          .contains("checkpoints need the file store; pass `--service files` to all workers");
    }
  }
}
