package io.cusinart.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.testkit.internal.LoopDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Programs on three workers whose disks and processes fail. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class ProgramFaultsIT {

  private static final Duration TIMEOUT = UpProcess.TIMEOUT;
  private static final List<String> NAMES = List.of("a", "b", "c");

  /** Each attempt appends its process id, its child's, and the number of earlier ones that run. */
  private static final String ENDLESS =
      """
      void main(String[] args) throws Exception {
        Path attempts = Path.of(args[0]);
        long rivals = Files.readAllLines(attempts).stream()
            .flatMap(line -> Stream.of(line.split(" ")).limit(2))
            .filter(pid -> Files.exists(Path.of("/proc", pid, "cwd")))
            .count();
        long child = new ProcessBuilder("sleep", "600").start().pid();
        Runtime.getRuntime().addShutdownHook(
            new Thread(() -> ProcessHandle.of(child).ifPresent(ProcessHandle::destroy)));
        String line = ProcessHandle.current().pid() + " " + child + " " + rivals;
        Files.write(attempts, List.of(line), StandardOpenOption.APPEND);
        new CountDownLatch(1).await();
      }
      """;

  private static final String REPORT =
      """
      void main(String[] args) throws IOException {
        Files.writeString(Path.of("first"), "text");
        Path out = Files.createDirectory(Path.of("out"));
        Files.writeString(out.resolve("report"), "line ".repeat(500_000));
        IO.println("the report is written");
        while (args.length > 0 && !Files.exists(Path.of(args[0]))) Thread.yield();
      }
      """;

  private static final String LARGE =
      """
      void main() throws IOException {
        for (int i = 0; i < 20_000; i++) {
          Files.write(Path.of("f" + i), new byte[i % 40 == 0 ? 2 << 20 : 1]);
        }
      }
      """;

  @TempDir Path directory;

  private final ProcessGroup group = ProcessGroup.open();
  private final Map<String, LoopDisk> disks = new HashMap<>();
  private final Map<String, JavaProcess> nodes = new HashMap<>();
  private final Map<String, String> addresses = new HashMap<>();

  @BeforeEach
  void startCluster() throws IOException {
    Files.writeString(directory.resolve("Endless.java"), ENDLESS);
    Files.writeString(directory.resolve("Report.java"), REPORT);
    Files.createFile(directory.resolve("attempts"));
    for (String name : NAMES) {
      disks.put(
          name, LoopDisk.mount(directory.resolve(name + ".img"), directory.resolve(name), 1_500));
      startNode(name);
    }
  }

  @AfterEach
  void closeDisksAndProcesses() {
    try (group) {
      disks.values().forEach(LoopDisk::close);
    }
  }

  private JavaProcess start(String words) {
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs("-Xmx256m", "-Dcusinart.code.shipping=on")
            .withAotCache()
            .withDirectory(directory)
            .withArgs(words.split(" ")));
  }

  private void startNode(String name) {
    String seed = addresses.isEmpty() ? "" : " --seed " + addresses.get(otherThan(name));
    nodes.put(name, start("node --name %1$s --data %1$s/data%2$s".formatted(name, seed)));
    addresses.put(name, find(node(name), ".* is up at ([^,]*),.*"));
  }

  private void restartNode(String name) {
    node(name).awaitExit(TIMEOUT);
    startNode(name);
  }

  private static String otherThan(String... names) {
    return NAMES.stream().filter(each -> !List.of(names).contains(each)).findFirst().orElseThrow();
  }

  private JavaProcess node(String name) {
    return requireNonNull(nodes.get(name));
  }

  private LoopDisk disk(String name) {
    return requireNonNull(disks.get(name));
  }

  private static String find(JavaProcess process, String regex) {
    return process.awaitLine(line -> line.matches(regex), regex, TIMEOUT).replaceAll(regex, "$1");
  }

  private CliResult run(String words, String node) {
    return CliResult.of((words + " --at " + addresses.get(node)).split(" "));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }

  /** Submits a program to the worker c, and returns its name. */
  private String submit(String words) {
    JavaProcess submit = start("submit --at %s %s".formatted(addresses.get("c"), words));
    assertThat(submit.awaitExit(TIMEOUT)).as("%s", submit.lines()).isZero();
    return find(submit, ".* as (\\w+-\\w+@\\w).*");
  }

  private String submitEndless() {
    return submit("--detach --restarts 5 Endless.java " + directory.resolve("attempts"));
  }

  private List<String> attempts() throws IOException {
    return Files.readAllLines(directory.resolve("attempts"));
  }

  /** Waits until an attempt runs alone and this worker lists it, and returns its own worker. */
  private String awaitAttempt(int number, String asked) throws IOException {
    eventually(() -> assertThat(attempts()).hasSize(number));
    assertThat(attempts()).as("attempts with their rivals").allMatch(line -> line.endsWith(" 0"));
    eventually(() -> assertThat(run("jobs --programs", asked).out()).contains("attempt " + number));
    return run("jobs --programs", asked).out().replaceAll("(?s).* on worker (.).*", "$1");
  }

  @Test
  void resultsOutliveAPowerCutAndTheirLossIsNeverSilent() throws IOException {
    String restartable = submit("--restarts 1 Report.java");
    String plain = submit("--in-cluster Report.java");
    Path gate = directory.resolve("gate");
    JavaProcess late =
        start("submit --at %s --in-cluster Report.java %s".formatted(addresses.get("c"), gate));
    find(late, "(the report is written)");
    disk("c").cutPower();
    Files.createFile(gate);
    assertThat(late.awaitExit(TIMEOUT)).as("%s", late.lines()).isEqualTo(3);
    assertThat(late.lines()).anyMatch(line -> line.contains("cannot be stored on worker c"));
    node("c").kill();
    node("c").awaitExit(TIMEOUT);
    disk("c").restorePower();
    startNode("c");

    for (String name : List.of(restartable, plain)) {
      Path fetched = directory.resolve(name);
      assertThat(run("fetch %s --to %s".formatted(name, fetched), "c").status()).isZero();
      assertThat(fetched.resolve("out/report")).hasSize(2_500_000);
      JavaProcess attach = start("attach %s --at %s".formatted(name, addresses.get("c")));
      assertThat(attach.awaitExit(TIMEOUT)).isZero();
      assertThat(attach.lines()).contains("the report is written");
    }

    Path program = directory.resolve("c/data/drivers/programs").resolve(plain.replace("@c", ""));
    Files.writeString(program.resolve("work/first"), "TEXT");
    Path rest = directory.resolve("rest");
    CliResult damaged = run("fetch %s --to %s".formatted(plain, rest), "c");
    assertThat(damaged.status()).isOne();
    assertThat(damaged.err()).contains("[first]", "does not match its checksum");
    assertThat(rest.toFile().list()).containsExactly("out");

    assertThat(run("logs " + plain, "a").err()).contains("`cusinart attach " + plain);
    assertThat(run("drain b --dry-run", "a").out()).doesNotContain("only copy");
    assertThat(run("drain c", "a").out()).contains("only copy", restartable, plain);
  }

  @Test
  void oneAttemptRunsWhenADiskHangsOrTurnsReadOnly() throws IOException {
    String name = submitEndless();
    assertThat(awaitAttempt(1, "c")).isEqualTo("c");
    disk("c").freeze();
    String second = awaitAttempt(2, "c");
    disk("c").thaw();

    disk(second).turnReadOnly();
    String third = awaitAttempt(3, second);
    String idle = otherThan(second, third);
    eventually(
        () -> assertThat(run("drain --dry-run " + idle, third).err()).contains("need two workers"));
    assertThat(run("cancel " + name, third).out()).contains("has ended: cancelled");
  }

  @Test
  void largeResultsUseNoRestartAndAFullDiskAtTheExitLosesNone() throws IOException {
    Files.writeString(directory.resolve("Large.java"), LARGE);
    String large = submit("--restarts 1 Large.java");
    assertThat(run("fetch --list " + large, "a").out()).hasLineCount(20_000);
    assertThat(run("jobs --programs --json", "a").out()).contains("\"restartsLeft\":1");

    Path gate = directory.resolve("gate");
    JavaProcess late =
        start("submit --at %s --restarts 1 Report.java %s".formatted(addresses.get("c"), gate));
    find(late, "(the report is written)");
    assertThatIOException()
        .isThrownBy(() -> {
          try (var zeros = Files.newInputStream(Path.of("/dev/zero"))) {
            Files.copy(zeros, directory.resolve("c/ballast"));
          }
        });
    Files.createFile(gate);
    assertThat(late.awaitExit(TIMEOUT)).as("%s", late.lines()).isZero();
    String name = find(late, ".* as (\\w+-\\w+@\\w).*");
    assertThat(run("fetch %s --to %s".formatted(name, directory), "a").status()).isZero();
    assertThat(directory.resolve("out/report")).hasSize(2_500_000);
  }

  @Test
  void childrenEndWithAKilledWorkerAndAShutdownUsesNoRestart() throws IOException {
    String name = submitEndless();
    assertThat(awaitAttempt(1, "c")).isEqualTo("c");
    node("c").kill();
    restartNode("c");
    String second = awaitAttempt(2, "a");

    long driver = Long.parseLong(attempts().getLast().split(" ", -1)[0]);
    node(second).pause();
    node(second).terminate();
    ProcessHandle.of(driver).ifPresent(ProcessHandle::destroy);
    eventually(() -> assertThat(Files.exists(Path.of("/proc/" + driver, "cwd"))).isFalse());
    node(second).resume();
    restartNode(second);
    String third = awaitAttempt(3, second);
    assertThat(run("jobs --programs", third).out()).contains("restarts left: 4");

    assertThat(run("drain " + otherThan(second, third), third).out())
        .contains("has left")
        .doesNotContain("need two workers");
    assertThat(run("cancel " + name, third).out()).contains("has ended: cancelled");
  }
}
