package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.testkit.process.JavaCommand;
import io.cusinart.testkit.process.JavaProcess;
import io.cusinart.testkit.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the programs in {@code api/programs}, as their releases have compiled them, and compares
 * each result with that of the release. A program prints a result as {@code = CASE: RESULT}.
 */
@Tag("slow")
final class ReleasedProgramsIT {

  private static final Path PROGRAMS = Path.of("../api/programs").toAbsolutePath().normalize();
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static Path directory;
  private static UpProcess up;

  /** Starts the cluster on which {@code .ci/record-programs} records the results. */
  @BeforeAll
  static void startCluster(@TempDir Path temporary) throws IOException {
    directory = temporary;
    up = new UpProcess(directory, 2, "", "--heap=512m", "--service=files", "--no-dashboard");
  }

  @AfterAll
  static void stopCluster() {
    up.close();
  }

  static List<String> programs() throws IOException {
    try (Stream<Path> files = Files.walk(PROGRAMS)) {
      return files
          .map(file -> PROGRAMS.relativize(file).toString())
          .filter(name -> name.endsWith(".java"))
          .map(name -> name.replace(".java", ""))
          .sorted()
          .toList();
    }
  }

  /** Returns the result of each case in the lines with a prefix. */
  private static Map<String, String> resultsIn(List<String> lines, String prefix) {
    return lines.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()).split(": ", 2))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  @ParameterizedTest
  @MethodSource("programs")
  @Timeout(360)
  void programHasTheResultsOfItsRelease(String program) throws IOException {
    var expected =
        new TreeMap<>(resultsIn(Files.readAllLines(PROGRAMS.resolve(program + ".txt")), ""));
    expected.putAll(
        resultsIn(Files.readAllLines(PROGRAMS.resolve("exceptions.txt")), program + " "));

    Map<String, String> results = resultsIn(run(PROGRAMS.resolve(program)), "= ");

    assertThat(results).isNotEmpty().containsOnlyKeys(expected.keySet());
    assertThat(
            expected.keySet().stream()
                .filter(name -> !Objects.equals(results.get(name), expected.get(name)))
                .map(name ->
                    "%s: was %s, is %s".formatted(name, expected.get(name), results.get(name))))
        .as("changed results of " + program)
        .isEmpty();
  }

  private static List<String> run(Path program) {
    try (var processes = ProcessGroup.open()) {
      JavaProcess process =
          processes.start(
              JavaCommand.of(Main.class)
                  .quickJvm()
                  .withAotCache()
                  .withDirectory(directory)
                  .withArgs(
                      "submit",
                      "--local",
                      "--dir=" + directory,
                      "--main=" + program.getFileName(),
                      program.resolveSibling("classes.jar").toString()));
      int status = process.awaitExit(TIMEOUT);
      // The report needs the stack traces of the cases that have thrown.
      process.lines().forEach(System.out::println);
      assertThat(status).isZero();
      return process.lines();
    }
  }
}
