package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * When and how the installed launcher creates its AOT caches, with a fake JDK. Files in the test's
 * directory control the fake training: it does not end while {@code hold} exists, creates no cache
 * if {@code fail} does, and reports a failed step if {@code incomplete} does.
 */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class TrainingScriptTest {

  private static final String JAVA =
      """
      #!/usr/bin/env bash
      [[ " $* " != *PrintCommandLineFlags* ]] || exec "$REAL_JAVA_HOME/bin/java" "$@"
      [[ " $* " == *LauncherTraining* ]] || { printf '%s\\n' "$@" "$CUSINART_AOT_CACHE"; exit; }
      for word; do [[ $word != -XX:AOTCacheOutput=* ]] || made=${word#*=}; done
      cd "${0%/*}/../.."
      { env; ls -l /proc/$$/fd/; echo "oom $(cat /proc/self/oom_score_adj)"; } >facts
      echo $$ >>trainings
      while [[ -e hold ]]; do sleep 0.05; done
      [[ ! -e fail ]] || exit 1
      echo made | tee "$made" >"${!#}"
      [[ ! -e incomplete ]]
      """;

  private static final String CACHE = "-XX:AOTCache=";
  private static final String NOTICE = "creating AOT caches in the background";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;

  @BeforeEach
  void install() throws IOException {
    write("a jdk/release", "JAVA_VERSION=\"25.0.1\"\n");
    write("a jdk/bin/java", JAVA);
    for (String script : List.of("bin/cusinart", "libexec/launcher.sh", "libexec/training.sh")) {
      String text = Files.readString(Path.of("../dist/files", script));
      write(
          "an installation/" + script,
          text.replace("/proc/self/autogroup", "'" + directory.resolve("autogroup") + "'"));
    }
    // The priority is only recorded, because a busy machine would starve these tests.
    write("autogroup", "");
    write("tools/nice", "#!/bin/sh\necho \"$1 $2\" >\"${0%/*}/../nice\"; shift 2; exec \"$@\"\n");
    write("an installation/lib/a.jar", "");
    // The script reads all memory figures with awk.
    write("tools/awk", "#!/bin/sh\ncat \"${0%/*}/../free-mib\"\n");
    write("free-mib", "8000\n");
    Files.createDirectory(directory.resolve("tmp"));
  }

  @AfterEach
  void nothingIsLeftBehind() throws Exception {
    finishTraining();
    assertThat(directory.resolve("tmp")).isEmptyDirectory();
  }

  private void write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Runs a line of bash until all processes have closed its output, and appends its status. */
  private String shell(String line) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("bash", "-c", line).directory(directory.toFile());
    builder.environment().clear();
    builder.environment().put("JAVA_HOME", directory.resolve("a jdk").toString());
    builder.environment().put("REAL_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("TMPDIR", directory.resolve("tmp").toString());
    builder.environment().put("XDG_STATE_HOME", directory.resolve("state").toString());
    builder
        .environment()
        .put(
            "PATH",
            "%1$s/an installation/bin:%1$s/tools:%2$s".formatted(directory, System.getenv("PATH")));
    Process process = builder.redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        + "status "
        + process.waitFor();
  }

  private List<String> trainings() throws IOException {
    Path file = directory.resolve("trainings");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  /** Starts a training that does not end by itself, and returns its JVM. */
  private ProcessHandle holdTraining(String line) throws IOException, InterruptedException {
    write("hold", "");
    assertThat(shell(line)).contains(NOTICE, "Main\nstatus\n").doesNotContain(CACHE);
    await().atMost(TIMEOUT).until(() -> !trainings().isEmpty());
    return ProcessHandle.of(Long.parseLong(trainings().getLast())).orElseThrow();
  }

  private void awaitLock() throws IOException, InterruptedException {
    assertThat(shell("find . -name .lock ! -exec flock -w 60 {} true ';' -print"))
        .isEqualTo("status 0");
  }

  private void finishTraining() throws IOException, InterruptedException {
    Files.deleteIfExists(directory.resolve("hold"));
    awaitLock();
  }

  private void awaitStop(ProcessHandle jvm) {
    await().atMost(TIMEOUT).until(() -> jvm.info().command().isEmpty());
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(directory.resolve("tmp")).isEmptyDirectory());
  }

  private void letPass(Duration time) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("an installation/aot"))) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(time)));
      }
    }
  }

  /** Runs a command, waits for the training that it may have started, and tells if it has. */
  private boolean trains() throws IOException, InterruptedException {
    boolean started = shell("cusinart status").contains(NOTICE);
    awaitLock();
    return started;
  }

  @Test
  void commandsRunWithoutACacheUntilOneTrainingHasEnded() throws Exception {
    var _ = holdTraining("cusinart status | cat");
    assertThat(shell("cusinart status")).contains("/node.aot\n").doesNotContain(CACHE, NOTICE);

    finishTraining();

    assertThat(shell("cusinart status")).contains(CACHE, "-XX:-AOTAdapterCaching");
    assertThat(trainings()).hasSize(1);
  }

  @Test
  void helpVersionAndOffStartNoTraining() throws Exception {
    assertThat(
            shell(
                "cusinart && cusinart --version && cusinart -V && cusinart help && cusinart up --help"
                    + " && cusinart log -h && CUSINART_TRAINING=off cusinart status"))
        .endsWith("status 0");
    assertThat(directory.resolve("an installation/aot")).doesNotExist();
  }

  @Test
  void unknownModeIsRefused() throws Exception {
    assertThat(shell("CUSINART_TRAINING=no cusinart status"))
        .isEqualTo(
            "cusinart: CUSINART_TRAINING must be background, foreground or off but is [no]\nstatus 1");
  }

  @Test
  void trainingHasTheLowestPriorityAndNothingOfItsCaller() throws Exception {
    var _ =
        holdTraining(
            "HOME=$PWD CUSINART_PROFILE=private CUSINART_RUN_FILE=private JAVA_TOOL_OPTIONS=-Dprivate"
                + " XDG_STATE_HOME=private cusinart status 7>private 8>&7 9>&7 10>&7 57>&7 <private");

    assertThat(directory.resolve("facts"))
        .content()
        .contains("oom 1000\n")
        .doesNotContain("private");
    assertThat(directory.resolve("nice")).hasContent("-n 19");
    assertThat(directory.resolve("autogroup")).hasContent("19");
    assertThat(shell("find /proc/[0-9]*/fd -lname \"$PWD/private\" 2>/dev/null"))
        .startsWith("status");
  }

  @Test
  void trainingWaitsForItsCommandOnlyForALimitedTime() throws Exception {
    // A command that ends as soon as the training has begun.
    write(
        "a jdk/bin/java",
        JAVA.replace("exit; }", "until [[ -s trainings ]]; do sleep 0.05; done; exit; }")
            .replace("{ printf", "{ [[ $* == *Main* ]] || exit 0; printf"));
    shell("sed -i 's/^head_start_seconds=.*/head_start_seconds=1/' */libexec/training.sh");

    assertThat(shell("timeout --foreground 60 cusinart up")).endsWith("status 0");
  }

  @Test
  void trainingDoesNotCompeteWithTheStartOfItsCommand() throws Exception {
    // The command ends after some rounds of the training's supervisor, which a fake sleep counts.
    write(
        "tools/sleep",
        "#!/bin/sh\n[ $1 != 1 ] || echo >>\"${0%/*}/../pauses\"; exec /bin/sleep 0.05\n");
    write("pauses", "");
    write(
        "a jdk/bin/java",
        JAVA.replace(
            "{ printf",
            "{ [[ $* != *Main* ]] || { until (($(wc -l <pauses) > 5)); do /bin/sleep 0.05; done;"
                + " ls trainings; }; printf"));
    shell("sed -i 's/^head_start_seconds=.*/head_start_seconds=600/' */libexec/training.sh");

    assertThat(shell("cusinart up")).contains("'trainings': No such file");

    finishTraining();
    assertThat(trainings()).hasSize(1);
  }

  @Test
  void trainingOutlivesTheProcessGroupOfItsCommand() throws Exception {
    write("hold", "");
    String training = "until [[ -s trainings ]]; do sleep 0.05; done";
    assertThat(shell("setsid bash -c 'cusinart status; %s; kill -KILL 0'; :".formatted(training)))
        .contains(NOTICE);

    finishTraining();

    assertThat(shell("cusinart status")).contains(CACHE);
  }

  @Test
  void trainingEndsWhenItsInstallationIsDeleted() throws Exception {
    ProcessHandle jvm = holdTraining("cusinart status");

    assertThat(shell("rm -r 'an installation'")).isEqualTo("status 0");

    awaitStop(jvm);
    assertThat(directory.resolve("an installation")).doesNotExist();
  }

  @Test
  void trainingEndsAtItsDeadline() throws Exception {
    write("hold", "");
    shell("sed -i 's/^deadline_seconds=.*/deadline_seconds=1/' */libexec/training.sh");

    assertThat(trains()).isTrue();

    assertThat(directory.resolve("an installation/aot/training.log"))
        .content()
        .contains("has not ended within 1 s");
  }

  @Test
  void trainingNeedsFreeMemoryToStartAndToContinue() throws Exception {
    write("free-mib", "1024\n");
    assertThat(trains()).isFalse();

    write("free-mib", "8000\n");
    ProcessHandle jvm = holdTraining("cusinart status");
    write("free-mib", "100\n");

    awaitStop(jvm);
    assertThat(directory.resolve("an installation/aot/training.log"))
        .content()
        .contains("MiB are free");
  }

  @Test
  void terminatedTrainingEndsItsJvmAndIsRepeatedLater() throws Exception {
    ProcessHandle jvm = holdTraining("cusinart status");

    assertThat(shell("kill $(cat */aot/new/pid)")).isEqualTo("status 0");
    awaitStop(jvm);
    finishTraining();
    letPass(Duration.ofMinutes(2));

    assertThat(trains()).isTrue();
    assertThat(shell("cusinart status")).contains(CACHE);
  }

  @Test
  void failedTrainingIsRepeatedAfterGrowingPausesOfLessThanADay() throws Exception {
    write("fail", "");
    assertThat(trains()).isTrue();
    letPass(Duration.ofMinutes(2));
    assertThat(trains()).isTrue();
    assertThat(trains()).isFalse();
    letPass(Duration.ofMinutes(2));
    assertThat(trains()).isFalse();

    for (int day = 0; day < 6; day++) {
      letPass(Duration.ofDays(1));
      assertThat(trains()).isTrue();
    }

    write("an installation/lib/a.jar", "another build");
    assertThat(trains()).isTrue();
  }

  @Test
  void cachesOfAnIncompleteRunAreKeptOnlyAtTheThirdAttempt() throws Exception {
    write("incomplete", "");
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(trains()).isTrue();
      letPass(Duration.ofDays(1));
    }

    assertThat(shell("cusinart status")).contains(CACHE);
  }

  @Test
  void foregroundTrainingIgnoresPausesAndMemoryAndReportsItsFailure() throws Exception {
    String line = "CUSINART_TRAINING=foreground cusinart --version";
    write("free-mib", "100\n");
    write("fail", "");
    assertThat(shell(line)).endsWith("training.log\nstatus 1");
    assertThat(shell("CUSINART_CACHE=/dev/null " + line))
        .contains("cannot be written")
        .endsWith("status 1");

    Files.delete(directory.resolve("fail"));

    assertThat(shell(line)).contains(CACHE).endsWith("status 0");
  }

  @Test
  void timeZoneLocaleAndOptionsDoNotInvalidateTheCaches() throws Exception {
    assertThat(trains()).isTrue();

    for (String variable :
        List.of("TZ=Asia/Tokyo", "LC_ALL=C.UTF-8", "CUSINART_OPTS=-XX:+UseG1GC")) {
      assertThat(shell(variable + " cusinart status")).contains(CACHE);
    }
    assertThat(trainings()).hasSize(1);
  }

  @Test
  void anotherCommitInvalidatesTheCachesEvenIfItsJarsHaveTheSameSizesAndTimes() throws Exception {
    String unpack = "(cd */lib && echo %s >cli-1.jar && touch -t 202601010000 cli-1.jar)";
    shell(unpack.formatted("commit=1111"));
    assertThat(trains()).isTrue();
    shell(unpack.formatted("commit=1111"));
    assertThat(trains()).isFalse();

    shell(unpack.formatted("commit=2222"));

    assertThat(trains()).isTrue();
  }

  @Test
  void changedModuleInvalidatesTheCachesEvenIfTheCommitIsTheSame() throws Exception {
    write("an installation/lib/cli-1.jar", "commit=1111.dirty");
    String unpack = "(cd */lib && echo %s >core-1.jar && touch -t 202601010000 core-1.jar)";
    shell(unpack.formatted("limit=1"));
    assertThat(trains()).isTrue();

    shell(unpack.formatted("limit=2"));

    assertThat(trains()).isTrue();
  }

  @Test
  void cacheOfAnotherBuildIsNotPassedOn() throws Exception {
    assertThat(shell("CUSINART_AOT_CACHE=other.aot CUSINART_OPTS=-Xshare:auto cusinart up"))
        .endsWith("status 0")
        .doesNotContain("other.aot");
  }

  @Test
  void noCommandChangesTheLayoutOfObjects() throws Exception {
    assertThat(trains()).isTrue();

    for (String command : List.of("node", "kvs-server", "demo", "submit", "replay", "status")) {
      assertThat(shell("cusinart " + command))
          .contains(CACHE)
          .doesNotContain("ObjectHeaders", "UseCompressed", "ObjectAlignment");
    }
  }

  @Test
  void usersOwnCacheOfClassesTakesPrecedence() throws Exception {
    assertThat(trains()).isTrue();

    for (String variable : List.of("CUSINART_OPTS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS")) {
      assertThat(shell(variable + "=-XX:SharedArchiveFile=own.jsa cusinart node"))
          .endsWith("status 0")
          .doesNotContain(CACHE);
    }
    assertThat(shell("CUSINART_OPTS=-XX:-UseCompactObjectHeaders cusinart node")).contains(CACHE);
  }

  @Test
  void trainingKeepsOtherFilesInTheCacheDirectory() throws Exception {
    write("cache/other", "");

    assertThat(shell("CUSINART_CACHE=cache cusinart status")).contains(NOTICE);
    awaitLock();

    assertThat(shell("CUSINART_CACHE=cache cusinart status")).contains(CACHE + "cache/");
    assertThat(directory.resolve("cache/other")).exists();
  }

  @Test
  void jvmThatWouldRefuseTheCacheKeepsItsHeapAndIsNotGivenIt() throws Exception {
    assertThat(trains()).isTrue();

    for (String option : List.of("-XX:MaxRAM=48g", "-Xmx31g")) {
      assertThat(shell("CUSINART_OPTS=" + option + " cusinart node")).contains(CACHE);
    }
    for (String option : List.of("-XX:MaxRAM=64g", "-Xmx32g", "-XX:+UseZGC")) {
      assertThat(shell("CUSINART_OPTS=" + option + " cusinart node"))
          .contains("-XX:MaxRAMPercentage=60", "status 0")
          .doesNotContain(CACHE);
    }
  }
}
