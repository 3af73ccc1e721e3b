package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the three workers of a cluster of commit de21eb22, which were killed with objects of
 * ranged and conditional writes, times without offsets, handles of an actor, and reset settings.
 * The objects below {@code 0/} are in a snapshot, and those below {@code 1/} only in the log. The
 * worker c has missed one write and one reset. The archive's {@code Stored.java} has written the
 * data, and compares it. Never regenerate the archive.
 */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
final class RangedWritesCompatibilityIT {

  private static Path directory;
  private static JsonNode expected;
  private static ReleasedCluster cluster;

  @BeforeAll
  static void startWorkers(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = new ReleasedCluster("cluster-de21eb22", directory);
    expected = new ObjectMapper().readTree(directory.resolve("expected.json").toFile());
    cluster.startWorkers(worker ->
        worker.withArgs(
            Stream.concat(worker.args().stream(), Stream.of("--service=files")).toList()));
  }

  @AfterAll
  static void stopWorkers() {
    cluster.close();
  }

  private static List<String> submit(String steps) {
    String command = "submit %s --local Stored.java ready %s".formatted(cluster.at('c'), steps);
    return cluster.runProcess(0, command.split(" ", -1));
  }

  private static List<String> expectedLines(String name) {
    return expected.required(name).valueStream().map(JsonNode::asText).toList();
  }

  /** The listing lacks the objects that were deleted, discarded, or closed without a commit. */
  @Test
  void objectsHaveTheirBytesVersionsAndSplitsAndTakeFurtherWrites() {
    assertThat(submit("listing splits contents streams conditions more-ranges"))
        .contains(
            "= listing: " + String.join("; ", expectedLines("listing")),
            "= splits: " + expected.required("splits").asText(),
            "= contents: []",
            "= streams: [größe 0/, after close, second and third,"
                + " größe 1/, after close, second and third] 00größe",
            "= conditions: [[false, false, true, false, true], [false, false, true, false, true]]",
            "= more-ranges: []");
  }

  @Test
  void valuesWithLocalTimesOrTheHandleOfAnActorAreRead() {
    assertThat(submit("state result reply handle"))
        .contains(
            "= state: true",
            "= result: true",
            "= reply: true",
            "= handle: [ada's actor is gone, ada's actor is gone]");
  }

  private static void awaitSettings(char worker, Map<String, String> values) {
    await()
        .atMost(ReleasedCluster.TIMEOUT)
        .untilAsserted(() ->
            values.forEach((key, value) ->
                assertThat(cluster.run("ctl", cluster.at(worker), "get", key).strip())
                    .as("%s of %s", key, worker)
                    .isEqualTo(value)));
  }

  @Test
  void settingsKeepTheirValuesAndResetsAndAMissedResetArrives() {
    var values = new TreeMap<String, String>();
    expected.required("settings").forEachEntry((key, value) -> values.put(key, value.asText()));

    awaitSettings('a', values);
    awaitSettings('b', values);
    values.put("Health::Failures", "9"); // set on c alone
    awaitSettings('c', values);

    assertThat(cluster.run("ctl", cluster.at('b'), "history", "100").lines())
        .startsWith(expectedLines("history").toArray(String[]::new));
  }

  @Test
  void crashReportIsKept() {
    assertThat(directory.resolve("a/crash-reports").resolve(expected.required("report").asText()))
        .content()
        .contains("SIGSEGV");
  }

  @Test
  void savedTaskWithASharedResultReproducesItsFailure() {
    assertThat(cluster.runProcess(1, "replay", "task.cusinart", "--lib", "Stored.java"))
        .anyMatch(line -> line.contains("ArithmeticException: 84 by 0"))
        .anyMatch(line -> line.contains("the failure is reproduced"));
  }
}
