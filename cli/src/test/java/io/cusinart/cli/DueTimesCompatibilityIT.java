package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code up} in a directory of commit c42c67ad, whose three nodes were killed with due times
 * in logs and a snapshot, values with kept components, and the counts of two runs. Two builds of
 * the archive's {@code Stored.java} have written the data. Never regenerate the archive.
 */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DueTimesCompatibilityIT {

  private static final List<String> STORED_PORTS = List.of("24963", "20572", "21163");

  private static Path directory;
  private static UpProcess up;

  @BeforeAll
  static void startCluster(@TempDir Path temporary) throws IOException {
    directory = temporary;
    ReleasedFiles.unpack("cluster-c42c67ad", directory);
    moveToFreePorts(directory.resolve("three"));
    up = new UpProcess(directory.resolve("three"), 3, "", "--heap=256m", "--no-dashboard");
  }

  private static void moveToFreePorts(Path cluster) throws IOException {
    List<Integer> ports = FreePorts.pick(STORED_PORTS.size());
    for (String name : List.of("ports", "node-1/members", "node-2/members", "node-3/members")) {
      Path file = cluster.resolve(name);
      Files.writeString(
          file,
          Pattern.compile(String.join("|", STORED_PORTS))
              .matcher(Files.readString(file))
              .replaceAll(old -> "" + ports.get(STORED_PORTS.indexOf(old.group()))));
    }
  }

  @AfterAll
  static void stopCluster() {
    up.close();
  }

  private static List<String> submit(String source, String... steps) throws IOException {
    Path file = Files.createTempDirectory(directory, "build").resolve("Stored.java");
    Files.writeString(file, source);
    var arguments = new ArrayList<>(List.of("submit", "--local", "--dir=three", file.toString()));
    arguments.addAll(List.of(steps));
    try (var processes = ProcessGroup.open()) {
      JavaProcess process =
          processes.start(
              JavaCommand.of(Main.class)
                  .quickJvm()
                  .withAotCache()
                  .withEnvironment("LC_ALL", "C.UTF-8")
                  .withDirectory(directory)
                  .withArgs(arguments));
      assertThat(process.awaitExit(UpProcess.TIMEOUT)).as("%s", process.lines()).isZero();
      return process.lines();
    }
  }

  private static void awaitStoredDueTimes() {
    var expected = new ArrayList<String>();
    expected.add("1970-01-01T00:00:00Z before-1970");
    expected.add("2020-02-29T11:59:59.999Z rounded");
    for (int n = 0; n < 30; n++) {
      Instant time = Instant.parse("2020-02-29T12:00:00Z").plusSeconds(n);
      expected.add(time + (n < 10 ? " {s}" : " r") + n);
    }
    expected.add("2020-02-29T12:00:59Z {s}moved");
    await()
        .atMost(UpProcess.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            assertThat(up.run("entities overdue reminder").out().lines().skip(1))
                .map(line -> line.replaceFirst("^\\S+ +(\\S+) +(\\S+).*", "$1 $2"))
                .containsExactlyElementsOf(expected));
  }

  @Test
  @Order(1)
  void dueTimesAndTheModeOfHealingAreRead() {
    awaitStoredDueTimes();
    assertThat(up.run("ctl --node node-2 get Healing::Mode").out().strip()).isEqualTo("off");
  }

  /** Runs before the newer build, so that its schemas can come only from the disks. */
  @Test
  @Order(2)
  void olderBuildUpdatesValuesUnlessItWouldEraseLaterComponents() throws IOException {
    String older =
        Files.readString(directory.resolve("Stored.java"))
            .replaceAll("(?m).*// newer$", "")
            .replace("// older:", "");
    List<String> orders =
        Stream.of(2, 11, 20, 31, 40, 50).map(items -> "Order[items=" + items + "]").toList();

    assertThat(submit(older, "values", "update", "reorder", "visits", "count"))
        .contains(
            "= values: " + orders,
            "= update: done",
            "= reorder: Invalid",
            "= visits: 60",
            "= count: done");
  }

  @Test
  @Order(3)
  void newerBuildFindsItsComponentsAndRunsTheEntitiesThatWereLeased() throws IOException {
    List<Integer> updatedTwice = List.of(1, 10, 30);
    List<String> orders =
        Stream.of(1, 10, 20, 30, 40, 50)
            .map(n ->
                "Order[items=%s, paidCents=%s, address=Address[town=Süd %s, carrier=BICYCLE]]"
                    .formatted(updatedTwice.contains(n) ? n + 2 : n, 100 * n, n))
            .toList();

    assertThat(
            submit(Files.readString(directory.resolve("Stored.java")), "values", "visits", "run"))
        .contains("= values: " + orders, "= visits: 90", "= run: 33 ran, 0 due, 36 exist");
  }

  @Test
  @Order(4)
  void backupRestoresTheDueTimes() {
    CliResult restored = up.run("entities restore " + directory.resolve("entities.backup"));

    assertThat(restored.status()).as(restored.err()).isZero();
    awaitStoredDueTimes();
  }
}
