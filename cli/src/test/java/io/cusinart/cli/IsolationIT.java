package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tasks in child JVMs of the workers of {@code up}. The program is {@code isolation/Cases.java}.
 */
@Tag("slow")
final class IsolationIT {
  private static final List<String> FEATURES =
      List.of(
          "[node-1] tea é",
          "first: node 1000 1 red",
          "shared: made by a task, made by a task",
          "kept: 100000 100000",
          "nested: [7, 7, 7, 7, 7, 7] 11",
          "dataset: [0=16668333, 1=16661667, 2=16665000]",
          "once: 1 1",
          "other job: true");

  /** With two children, nested tasks must run beside the tasks that wait for them. */
  private static final String TWO_CHILDREN =
      "isolation.max-children = 2\nexecution.cpu-threads = 2";

  @TempDir Path directory;

  private String program() throws IOException {
    try (InputStream source = IsolationIT.class.getResourceAsStream("/isolation/Cases.java")) {
      return ""
          + Files.write(
              directory.resolve("Cases.java"), Objects.requireNonNull(source).readAllBytes());
    }
  }

  private static void assertBadInputsFailAlone(List<String> lines) {
    assertThat(String.join("\n", lines))
        .containsPattern("(?m)^0: .*crashed with SIGSEGV.*hs_err_pid\\d+.log .input at index 0.")
        .containsPattern("(?m)^50: .*exited with status 3.*input at index 50")
        .containsPattern("(?m)^51: .*crashed with SIGSEGV")
        .containsPattern("(?m)^120: java.lang.OutOfMemoryError.*heap of 128 MiB")
        .containsPattern("(?m)^170: java.lang.OutOfMemoryError.*heap of 128 MiB")
        .containsPattern("(?m)^200: .*System.exit")
        .containsPattern("(?m)^299: java.lang.IllegalStateException at Cases.misbehave")
        .contains("right: 293");
    String crash = lines.stream().filter(line -> line.startsWith("0: ")).findFirst().orElseThrow();
    assertThat(Path.of(crash.replaceAll(".*its report is (.*log).*", "$1"))).isNotEmptyFile();
  }

  private static ProcessHandle childOf(JavaProcess program, String fault, int count) {
    Supplier<List<String>> starts =
        () -> program.lines().stream().filter(line -> line.contains(fault + " in ")).toList();
    Awaitility.await().atMost(UpProcess.TIMEOUT).until(() -> starts.get().size() >= count);
    return ProcessHandle.of(Long.parseLong(starts.get().getLast().replaceAll(".* ", "")))
        .orElseThrow();
  }

  private static void awaitExit(ProcessHandle process) {
    // An orphan stays listed if the init process of a container does not wait for it.
    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .until(() -> !process.isAlive() || process.info().command().isEmpty());
  }

  private static ProcessHandle workerOf(UpProcess up) {
    return ProcessHandle.of(Objects.requireNonNull(up.nodes().getFirst().pid())).orElseThrow();
  }

  @Test
  @Tag("long")
  void badInputsFailAloneAndOtherTasksReturnWhatTheyReturnOnTheWorker() throws IOException {
    // The path of a socket cannot be this long.
    Path temporary = Files.createDirectory(directory.resolve("t".repeat(110)));
    try (var up =
            new UpProcess(
                directory, 1, TWO_CHILDREN, "--jvm-option=-Djava.io.tmpdir=" + temporary);
        var programs = new SubmittedPrograms(directory)) {
      ProcessHandle worker = workerOf(up);

      List<String> lines =
          programs.run(0, "submit", "-Dcolour=red", program(), "bad-inputs", "features", "choices");
      assertBadInputsFailAlone(lines);
      assertThat(lines)
          .containsSubsequence(FEATURES)
          .contains("in a child: [false, true, false, [false], [true]]");

      assertThat(
              programs.run(
                  0,
                  "submit",
                  "--isolate",
                  "-Dcolour=red",
                  program(),
                  "features",
                  "choices",
                  "progress"))
          .containsSubsequence(FEATURES)
          .contains("in a child: [true, true, true, [true], [true]]", "progress: half");
      assertThat(worker.isAlive()).isTrue();
      worker.children().forEach(IsolationIT::awaitExit);
    }
  }

  @Test
  void theNeighboursOfBadInputsInABatchRunOnceAndComplete() throws IOException {
    try (var _ = new UpProcess(directory, 1, TWO_CHILDREN);
        var programs = new SubmittedPrograms(directory)) {
      List<String> lines = programs.run(0, "submit", program(), "batches");

      assertThat(lines.stream().filter(line -> line.startsWith("bad ")).sorted())
          .satisfiesExactly(
              line -> assertThat(line).matches("bad 500: .*SIGSEGV.*"),
              line -> assertThat(line).matches("bad 501: .*exited with status 3.*"),
              line -> assertThat(line).matches("bad 600: .*SIGKILL.*"),
              line -> assertThat(line).matches("bad 700: java.lang.OutOfMemoryError.*"));
      assertThat(lines.stream().filter(line -> line.startsWith("[node-1] ran ")))
          .doesNotHaveDuplicates()
          .hasSizeGreaterThanOrEqualTo(999);
    }
  }

  @Test
  @Tag("long")
  void childrenUseTheStoresWithTlsAndKeepToTheirLimits() throws IOException {
    String ca = "" + directory.resolve("ca");
    for (String command :
        List.of(
            "init",
            "issue node-1 --host 127.0.0.1 --role node",
            "issue dev --host 127.0.0.1 --role node --role deploy")) {
      assertThat(CliResult.of(("ca " + command + " --dir " + ca).split(" ")).status()).isZero();
    }
    try (var _ =
            new UpProcess(
                directory,
                1,
                TWO_CHILDREN,
                "--tls",
                ca,
                "--service",
                "kvs",
                "--service",
                "log",
                "--service",
                "files");
        var programs = new SubmittedPrograms(directory)) {
      List<String> lines =
          programs.run(
              0,
              "submit",
              "--tls",
              ca + "/dev",
              "--isolate",
              "-Dcolour=red",
              program(),
              "features",
              "stores",
              "limits",
              "bad-inputs-once");

      assertThat(lines)
          .containsSubsequence(FEATURES)
          .contains("stores: [5, 4, value, signed in, 1] 5", "unawaited: 3000", "caught: fallback");
      assertThat(String.join("\n", lines))
          .contains("ignored: [state, entities, kvs, log]")
          .containsPattern("declared: 300, java.lang.OutOfMemoryError.*heap of 576 MiB")
          .containsPattern("huge: .*rejected.*MiB to spare")
          .containsPattern("object: .*cannot get the Cases.Pool of its worker");
      assertBadInputsFailAlone(lines);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @Tag("long")
  void theWorkersOfAHostTakeTurnsIfItHasRoomForOneChild() throws IOException {
    try (var _ = new UpProcess(directory, 2, "");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", program(), "turns"))
          .contains("earlier child is alive: [false, false]");
    }
  }

  private static ProcessHandle toolOf(JavaProcess program, int count) {
    return childOf(program, "tool", count);
  }

  private static long groupOf(ProcessHandle process) throws IOException {
    String stat = Files.readString(Path.of("/proc", "" + process.pid(), "stat"));
    return Long.parseLong(stat.replaceAll("(?s).*\\) \\S+ \\d+ (\\d+) .*", "$1"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theProcessesOfAChildEndWithItOrWithItsWorker() throws IOException {
    try (var up = new UpProcess(directory, 1, "");
        var programs = new SubmittedPrograms(directory)) {
      JavaProcess program = programs.start("submit", program(), "start-tool");
      ProcessHandle first = toolOf(program, 1);
      ProcessHandle child = childOf(program, "pausing", 1);
      // Ctrl-C goes to the group of the worker.
      assertThat(groupOf(child)).isEqualTo(groupOf(first)).isNotEqualTo(groupOf(workerOf(up)));
      child.destroyForcibly();
      awaitExit(first);

      ProcessHandle second = toolOf(program, 2);
      workerOf(up).destroyForcibly();
      awaitExit(second);
    }
  }

  @Test
  @Tag("long")
  void aChildWhoseHeapStaysFullFailsItsInput() throws IOException {
    try (var _ = new UpProcess(directory, 1, "isolation.heap = '128 MiB'");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", program(), "leaks")).contains("leaks: 12");
    }
  }

  @Test
  @Tag("long")
  void hangingChildrenCanBeInspectedAndEndWithTheirTaskOrWorker() throws IOException {
    try (var up = new UpProcess(directory, 1, "");
        var programs = new SubmittedPrograms(directory)) {
      JavaProcess program =
          programs.start("submit", "-Dcancel=" + directory, program(), "fail", "pause", "spin");
      ProcessHandle killed = childOf(program, "pausing", 1);
      up.awaitOutput("stack", "in child JVM " + killed.pid(), "Cases$Convert", "Cases.misbehave");
      up.awaitOutput("status", "child JVMs on node-1: ", killed.pid() + " (", " of 192 MiB, t-");
      String failure = up.run("replay").out().lines().toList().get(1);
      assertThat(programs.run(1, "replay", failure.substring(0, failure.indexOf(' '))))
          .contains("java.lang.ArithmeticException: / by zero");

      // A signal is not the fault of the task, which is therefore repeated.
      killed.destroyForcibly();
      ProcessHandle cancelled = childOf(program, "pausing", 2);
      Files.createFile(directory.resolve("pause"));
      program.awaitLine(
          line -> line.endsWith("was cancelled by CALLER"), "the outcome", UpProcess.TIMEOUT);
      awaitExit(cancelled);

      ProcessHandle orphan = childOf(program, "spinning", 1);
      workerOf(up).destroyForcibly();
      awaitExit(orphan);
    }
  }
}
