package io.cusinart.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Programs that are spread over the workers and started again, with real processes. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class RestartsIT {

  private static final Duration TIMEOUT = UpProcess.TIMEOUT;
  private static final String SECRET = "a-secret-value";
  private static final String APP =
      """
      void main(String[] args) throws Exception {
        IO.println("pid " + ProcessHandle.current().pid() + " " + System.getProperty("p").length());
        if (args.length == 0) new CountDownLatch(1).await();
        System.exit(7);
      }
      """;

  @TempDir Path directory;

  private final ProcessGroup group = ProcessGroup.open();
  private final Map<String, JavaProcess> nodes = new HashMap<>();
  private final Map<String, String> addresses = new HashMap<>();

  @AfterEach
  void closeProcesses() {
    group.close();
  }

  private JavaProcess start(String words, String... jvmArguments) {
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs("-Xmx256m", "-Dcusinart.code.shipping=on")
            .plusJvmArgs(jvmArguments)
            .withAotCache()
            .withDirectory(directory)
            .withArgs(words.split(" ")));
  }

  private void startNodes(String... names) {
    String seed = addresses.isEmpty() ? "" : " --seed " + addresses.get("a");
    for (String name : names) {
      nodes.put(name, start("node --name %1$s --data %1$s%2$s".formatted(name, seed)));
    }
    for (String name : names) {
      addresses.put(name, find(node(name), ".* is up at ([^,]*),.*"));
    }
  }

  private JavaProcess node(String name) {
    return requireNonNull(nodes.get(name));
  }

  private static String find(JavaProcess process, String regex) {
    return process.awaitLine(line -> line.matches(regex), regex, TIMEOUT).replaceAll(regex, "$1");
  }

  private CliResult run(String words, String node) {
    return CliResult.of((words + " --at " + addresses.get(node)).split(" "));
  }

  private JavaProcess submit(String options, String arguments) {
    return start(
        "submit %s -Dp=%s App.java%s".formatted(options, SECRET, arguments),
        "-Dp=" + SECRET,
        "-Dcusinart.node.seeds=" + addresses.get("a"));
  }

  private static String nameOf(JavaProcess submit) {
    return find(submit, ".* as (App-[^,;]*)[,;].*");
  }

  @Test
  void theExampleSkipsTheStagesAndInputsThatAreStored() throws IOException {
    String example = Path.of("../examples/PrimeReport.java").toAbsolutePath().toString();
    try (var up = new UpProcess(directory, 3, "files.port = 0", "--service", "files");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", "--restarts", "2", example, "1"))
          .contains("computed stage 0");
      List<String> lines = programs.run(0, "submit", "--restarts", "2", example, "2");
      assertThat(lines).contains("computed stage 1").doesNotContain("computed stage 0");
      String name = String.join(" ", lines).replaceAll(".* as (PrimeReport-[^,;]*)[,;].*", "$1");
      Path results = directory.resolve("fetched");
      assertThat(up.run("fetch %s --to %s".formatted(name, results)).status()).isZero();
      assertThat(results.resolve("primes.csv")).hasContent("0,9592\n1,8392\n");
      assertThat(up.run("results delete --prefix primes-v1/").out()).contains("deleted: 20");
    }
  }

  @Test
  void aProgramOutlivesAPauseADrainAndAStopOfItsWorkers() throws IOException {
    Files.writeString(directory.resolve("App.java"), APP);
    startNodes("a");
    find(submit("--restarts 1", ""), "(.*--restarts needs 3 workers, but the cluster has 1.*)");
    startNodes("b", "c", "d", "e");

    JavaProcess failing = submit("--restarts 1", " fail");
    assertThat(failing.awaitExit(TIMEOUT)).isEqualTo(7);
    assertThat(failing.lines()).anyMatch(line -> line.endsWith("as attempt 2"));

    JavaProcess following = submit("--restarts 3 --at " + addresses.get("b"), "");
    String name = nameOf(following);
    assertThat(name).endsWith("@b");
    Path driver = Path.of("/proc", find(following, "pid (\\d+) " + SECRET.length()), "cwd");
    node("b").pause();
    Awaitility.await().atMost(TIMEOUT).until(() -> !Files.exists(driver));
    String second = find(following, ".* on worker (.), as attempt 2");
    node("b").resume();

    JavaProcess drain = start("drain %s --at %s".formatted(second, addresses.get(second)));
    assertThat(drain.awaitExit(TIMEOUT)).as("%s", drain.lines()).isZero();
    String third = find(following, ".* on worker (.), as attempt 3");
    node(third).terminate();
    String fourth = find(following, ".* on worker (.), as attempt 4");

    assertThat(run("jobs --programs", fourth).out())
        .containsOnlyOnce(name)
        .contains("attempt 4 on worker %s; restarts left: 2".formatted(fourth));
    assertThat(run("cancel --delete " + name, fourth).out()).contains("has ended: cancelled");
    assertThat(run("jobs --programs", fourth).out()).doesNotContain(name);
    nodes
        .values()
        .forEach(node -> assertThat(node.lines()).noneMatch(line -> line.contains(SECRET)));
    Path launches = directory.resolve(fourth).resolve("drivers/launches");
    Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> assertThat(launches).isEmptyDirectory());
  }

  @Test
  void programsThatAreSubmittedAtOnceRunOnDifferentWorkers() throws IOException {
    Files.writeString(directory.resolve("App.java"), APP);
    startNodes("a");
    startNodes("b", "c");
    List<JavaProcess> submits = Stream.generate(() -> submit("--detach", "")).limit(3).toList();
    assertThat(submits.stream().map(each -> nameOf(each).split("@", -1)[1]))
        .containsExactlyInAnyOrder("a", "b", "c");
  }
}
