package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.up.NodeStatus;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs that isolate nothing lose workers of {@code up}, to their own inputs or to a kill. The
 * program is {@code isolation/Crashes.java}.
 */
@Tag("long")
@Timeout(900)
final class CrashingInputsIT {
  /** The thread count is fixed, so that the same inputs run together on every machine. */
  private static final String TWO_THREADS = "execution.cpu-threads = 2\n";

  @TempDir Path directory;

  private String copy(String name) throws IOException {
    try (InputStream source = CrashingInputsIT.class.getResourceAsStream("/isolation/" + name)) {
      return ""
          + Files.write(directory.resolve(name), Objects.requireNonNull(source).readAllBytes());
    }
  }

  private JavaProcess start(SubmittedPrograms programs, String kind, List<Integer> bad)
      throws IOException {
    Path program = directory.resolve("Crashes.java");
    String indexes = bad.stream().map(String::valueOf).collect(Collectors.joining(","));
    return programs.start(
        "submit",
        Files.exists(program) ? "" + program : copy("Crashes.java"),
        kind,
        "" + directory,
        indexes);
  }

  private UpProcess startWithStores() throws IOException {
    String toml = TWO_THREADS + "kvs.port = 0\nlog-service.port = 0";
    return new UpProcess(directory, 3, toml, "--service", "kvs", "--service", "log");
  }

  private static List<String> linesAtEnd(JavaProcess program) {
    assertThat(program.awaitExit(UpProcess.TIMEOUT.multipliedBy(2)))
        .as("%s", program.lines())
        .isZero();
    program.lines().stream().filter(line -> !line.equals("right")).forEach(System.out::println);
    return program.lines();
  }

  private static int countRestarts(UpProcess up) {
    return up.nodes().stream().mapToInt(NodeStatus::restarts).sum();
  }

  /** Waits until all workers serve again after at least this many restarts. */
  private static void awaitRecovery(UpProcess up, int restarts) {
    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .until(() ->
            countRestarts(up) >= restarts
                && up.nodes().stream().allMatch(each -> each.state() == NodeStatus.State.UP));
    up.awaitOutput("status", "3 of 3 workers");
  }

  private static void assertNamed(List<String> lines, List<Integer> bad) {
    for (int input : bad) {
      assertThat(lines)
          .anyMatch(line -> line.matches(input + ": .*SIGSEGV.*input at index " + input + "\\D*"));
    }
  }

  @Test
  void tenCrashingInputsAreNamedForAtMostTwoRestarts() throws IOException {
    List<Integer> bad = List.of(13, 34, 47, 88, 106, 154, 178, 204, 248, 285);
    try (var up = startWithStores();
        var programs = new SubmittedPrograms(directory)) {
      List<String> lines = linesAtEnd(start(programs, "at-least-once", bad));

      assertNamed(lines, bad);
      assertThat(lines).filteredOn("right"::equals).hasSize(290);
      awaitRecovery(up, 1);
      System.out.println("restarts: " + countRestarts(up));
      assertThat(countRestarts(up)).isLessThanOrEqualTo(2);
    }
  }

  /** The source holds the inputs before the second bad one back until the worker has returned. */
  @ParameterizedTest
  @ValueSource(strings = {"at-least-once", "at-most-once"})
  void crashingInputsFarApartFailNoWriteOfANeighbour(String delivery) throws IOException {
    List<Integer> bad = List.of(10, 80, 150, 220, 290);
    Files.createFile(directory.resolve("hold-70"));
    try (var up = startWithStores();
        var programs = new SubmittedPrograms(directory)) {
      JavaProcess neighbour = start(programs, "write", List.of());
      neighbour.awaitLine("writing"::equals, "the first writes", UpProcess.TIMEOUT);
      JavaProcess job = start(programs, delivery, bad);
      awaitRecovery(up, 1);
      Files.createFile(directory.resolve("go-70"));
      List<String> lines = linesAtEnd(job);
      Files.createFile(directory.resolve("end"));

      assertThat(linesAtEnd(neighbour))
          .anyMatch(line -> line.matches("written: [1-9]\\d*, failed: 0 .*"));
      // An at-most-once input that has ended a worker has an unknown outcome.
      assertNamed(lines, delivery.equals("at-least-once") ? bad : bad.subList(1, bad.size()));
      assertThat(lines).doesNotContain("wrong");
      assertThat(countRestarts(up)).isOne();
    }
  }

  private static void assertOnlyInputFailed(List<String> lines, int input) {
    assertThat(lines).filteredOn("right"::equals).hasSize(19);
    assertThat(lines)
        .anyMatch(
            line -> line.matches(input + ": .*the child JVM .*input at index " + input + "\\D*"));
  }

  @Test
  void abortInNativeCodeEndsOneWorkerEvenIfItsReportIsStuck() throws IOException {
    try (var up = new UpProcess(directory, 3, TWO_THREADS);
        var programs = new SubmittedPrograms(directory)) {
      assertOnlyInputFailed(linesAtEnd(start(programs, "abort", List.of(12))), 12);
      awaitRecovery(up, 1);
      assertThat(countRestarts(up)).isOne();

      assertOnlyInputFailed(linesAtEnd(start(programs, "double-free", List.of(12))), 12);
      awaitRecovery(up, 2);
      assertThat(countRestarts(up)).isEqualTo(2);
      for (NodeStatus node : up.nodes()) {
        assertThat(directory.resolve("logs").resolve(node.name() + ".log"))
            .content()
            .as("the JVM's own timeout of the report")
            .doesNotContain("timer expired");
      }
    }
  }

  @Test
  void inputThatTheKernelKillsEndsTwoWorkersAndLosesNoConfirmedWrite() throws IOException {
    try (var up = startWithStores();
        var programs = new SubmittedPrograms(directory)) {
      JavaProcess neighbour = start(programs, "audit", List.of());
      neighbour.awaitLine("writing"::equals, "the first writes", UpProcess.TIMEOUT);
      List<String> lines = linesAtEnd(start(programs, "sigkill", List.of(12)));
      awaitRecovery(up, 2);
      Files.createFile(directory.resolve("end"));

      assertThat(linesAtEnd(neighbour))
          .anyMatch(line -> line.matches("confirmed: [1-9]\\d*, lost: \\[]"));
      assertOnlyInputFailed(lines, 12);
      assertThat(countRestarts(up)).isEqualTo(2);
    }
  }

  private List<String> runWithKill(UpProcess up, String kind) throws IOException {
    int restarts = countRestarts(up);
    Files.deleteIfExists(directory.resolve("killed"));
    try (var programs = new SubmittedPrograms(directory)) {
      JavaProcess job = start(programs, kind, List.of());
      job.awaitLine(line -> line.contains("waiting for the kill"), "a task", UpProcess.TIMEOUT);
      Files.createFile(directory.resolve("killed"));
      up.injectFault("kill", "node-3");
      List<String> lines = linesAtEnd(job);
      awaitRecovery(up, restarts + 1);
      return lines;
    }
  }

  @Test
  void correctProgramsSurviveAKillWithoutChildren() throws IOException {
    try (var up = new UpProcess(directory, 3, TWO_THREADS, "--lib", copy("Library.java"))) {
      assertThat(runWithKill(up, "per-worker"))
          .contains("per-worker: [again in worker, in worker]");
      assertThat(runWithKill(up, "object")).contains("object: [again in worker, in worker]");
      assertThat(runWithKill(up, "dataset")).contains("dataset: [0=1498500, 1=1499500, 2=1500500]");
      assertThat(runWithKill(up, "once")).contains("once: [Unknown, in worker]");
      assertThat(runWithKill(up, "object-once")).contains("object-once: [Unknown, in worker]");
    }
  }

  @Test
  void shortTasksStayInTheWorkersAndABrokenMachineFailsNoInput() throws IOException {
    try (var up = new UpProcess(directory, 3, TWO_THREADS);
        var programs = new SubmittedPrograms(directory)) {
      assertThat(runWithKill(up, "many-once")).contains("many-once: [Unknown, in worker]");
      assertThat(linesAtEnd(start(programs, "broken-library", List.of())))
          .filteredOn(line -> line.startsWith("broken-library: "))
          .singleElement()
          .asString()
          .matches("broken-library: .again in (child|worker)(, (again )?in (child|worker))*.");
    }
  }

  @Test
  void inputsThatNeedAnObjectOfTheWorkerCompleteBesideACrash() throws IOException {
    Files.createFile(directory.resolve("killed"));
    try (var _ = new UpProcess(directory, 3, TWO_THREADS, "--lib", copy("Library.java"));
        var programs = new SubmittedPrograms(directory)) {
      assertThat(linesAtEnd(start(programs, "object-crash", List.of())))
          .contains("object-crash: [again in worker, in worker]");
    }
  }

  @Test
  void crashingInputFailsAfterTwoWorkersIfNoChildFitsIntoMemory() throws IOException {
    try (var up = new UpProcess(directory, 3, TWO_THREADS + "isolation.heap = '65536 GiB'");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(linesAtEnd(start(programs, "abort", List.of(12))))
          .anyMatch(line -> line.startsWith("12: ") && line.contains("2 nodes died"));
      awaitRecovery(up, 2);
      assertThat(countRestarts(up)).isEqualTo(2);
    }
  }

  @Test
  void taskWhoseLibraryExitsOnItsOwnThreadEndsTwoWorkers() throws IOException {
    try (var up = new UpProcess(directory, 3, TWO_THREADS, "--lib", copy("Library.java"));
        var programs = new SubmittedPrograms(directory)) {
      assertThat(linesAtEnd(start(programs, "own-exit", List.of())))
          .anyMatch(line -> line.contains("the child JVM has exited with status 5"));
      awaitRecovery(up, 2);
      assertThat(countRestarts(up)).isEqualTo(2);

      // No child can run a task that needs the plugin's object.
      assertThat(linesAtEnd(start(programs, "exit", List.of())))
          .anyMatch(line -> line.contains("has called System.exit"));
      awaitRecovery(up, 4);
      assertThat(countRestarts(up)).isEqualTo(4);
    }
  }
}
