package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the three workers of a cluster of commit a5481d3d, which were killed. The logs named
 * {@code *-0} are in snapshots, and the changes of those named {@code *-1} are only in the Raft
 * logs. Never regenerate the archive; add another for a new format.
 */
@Tag("slow")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ClusterCompatibilityIT {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The archive's {@code Stored.java}, as that release has compiled and shipped it. */
  private static final String PROGRAM =
      "a/code/71fc0deacff8e7c40ea89e3f7d62c11a9507beb03a273e7f6496af3a8cf38386.jar";

  /** The first and next offset, segment size, retained bytes and milliseconds, and groups. */
  private static final Map<String, String> LOGS_OF_BACKUP =
      Map.of(
          "default", "0 1 67108864 0 0 {}",
          "late-0", "5000000000 5000000004 67108864 0 0 {billing=5000000002}",
          "late-1", "0 0 67108864 0 0 {}",
          "lowered", "250 300 67108864 50000 0 {}",
          "tills-0", "10 14 1024 4096 0 {late=1}",
          "tills-1", "0 0 67108864 0 3153600000000 {}");

  private static Path directory;
  private static ReleasedCluster cluster;

  @BeforeAll
  static void startWorkers(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = new ReleasedCluster("cluster-a5481d3d", directory);
    cluster.startWorkers(worker -> worker);
  }

  @AfterAll
  static void stopWorkers() {
    cluster.close();
  }

  private Map<String, String> describeLogs() throws IOException {
    var logs = new TreeMap<String, String>();
    for (JsonNode log : cluster.get("/logs").path("logs")) {
      var groups = new TreeMap<String, String>();
      log.path("groups")
          .forEach(each -> groups.put(each.path("name").asText(), each.path("offset").asText()));
      List<String> numbers =
          Stream.of("first", "next", "segmentBytes", "retainBytes", "retainMillis")
              .map(field -> log.path(field).asText())
              .toList();
      logs.put(log.path("name").asText(), String.join(" ", numbers) + " " + groups);
    }
    return logs;
  }

  /** Returns the offset, value, key, timestamp and headers of each record. */
  private List<String> read(String log) throws IOException {
    var records = new ArrayList<String>();
    String path = "/logs/" + log + "/records?from=";
    for (JsonNode page = cluster.get(path);
        !page.path("records").isEmpty();
        page = cluster.get(path + page.path("next").asText())) {
      page.path("records").forEach(each -> records.add(describe(each)));
    }
    return records;
  }

  private static String describe(JsonNode record) {
    var headers = new ArrayList<String>();
    record
        .path("headers")
        .forEach(
            each -> headers.add(each.path("name").asText() + ":" + each.path("value").asText("-")));
    return "%s [%s] %s %s %s"
        .formatted(
            record.path("offset").asLong(),
            record.path("null_value").asBoolean() ? "-" : record.path("value").asText("-"),
            record.path("key").asText("-"),
            record.path("timestamp").asLong(),
            headers);
  }

  /** Returns a text that is filled up with dots, in base64. */
  private static String padded(String text, int length) {
    return Base64.getEncoder()
        .encodeToString((text + ".".repeat(length - text.length())).getBytes(UTF_8));
  }

  private static String plainRecord(long offset, String value) {
    return "%s [%s] - 0 []".formatted(offset, value);
  }

  private static List<String> variedRecords(long first) {
    byte[] everyByte = new byte[256];
    IntStream.range(0, 256).forEach(i -> everyByte[i] = (byte) i);
    return List.of(
        first + " [Zmlyc3Q=] awD/ 1700000000000 [größe:MQ==, größe:, none:-]",
        (first + 1) + " [-] Z29uZQ== 0 []",
        plainRecord(first + 2, ""),
        plainRecord(first + 3, Base64.getEncoder().encodeToString(everyByte)));
  }

  private void assertNumbered(String log, int first, int end, int length) throws IOException {
    List<String> records = read(log);
    assertThat(records.size()).as(log).isEqualTo(end - first);
    for (int i = first; i < end; i++) {
      assertThat(records.get(i - first)).isEqualTo(plainRecord(i, padded(log + " " + i, length)));
    }
  }

  private void assertRecordsOfBackup() throws IOException {
    assertThat(read("default")).containsExactly(plainRecord(0, padded("default", 7)));
    assertThat(read("late-0")).isEqualTo(variedRecords(5_000_000_000L));
    assertThat(read("tills-0"))
        .isEqualTo(
            IntStream.range(10, 14)
                .mapToObj(i -> plainRecord(i, padded("" + (i - 2), 1_100)))
                .toList());
    assertNumbered("lowered", 250, 300, 1_000);
  }

  /** The files of the logs {@code split-*} overlap, because a split was interrupted. */
  @Test
  @Order(1)
  void logsHaveTheirSettingsGroupsAndEachRecordOnce() throws IOException {
    var expected = new TreeMap<>(LOGS_OF_BACKUP);
    expected.put("again", "0 4 67108864 0 0 {right=3}");
    expected.put("late-1", "77 81 67108864 0 0 {}");
    expected.put("split-0", "0 300 67108864 0 0 {}");
    expected.put("split-1", "0 300 67108864 0 0 {}");
    expected.put("tills-1", "0 2 67108864 0 3153600000000 {}");

    assertThat(describeLogs()).isEqualTo(expected);
    assertRecordsOfBackup();
    assertThat(read("late-1")).isEqualTo(variedRecords(77));
    assertThat(read("again")).isEqualTo(variedRecords(0));
    for (String log : List.of("split-0", "split-1")) {
      String append =
          "{\"producer\":\"new\",\"sequence\":0,\"records\":[{\"value\":\"%s\"}]}"
              .formatted(padded(log + " 300", 60_000));
      assertThat(cluster.call("POST", "/logs/" + log + "/records", append).statusCode())
          .isEqualTo(200);
      assertNumbered(log, 0, 301, 60_000);
    }
  }

  /** Retention has deleted the records of the first producer, so only their digest remains. */
  @Test
  @Order(2)
  void repeatedRequestGetsItsOffsetAndOtherRecordsAreRefused() throws IOException {
    for (int phase = 0; phase < 2; phase++) {
      assertThat(JSON.readTree(appendAgain(phase, "sold").body()))
          .isEqualTo(JSON.readTree("{\"offset\":0}"));
      assertThat(appendAgain(phase, "other").statusCode()).isEqualTo(409);
    }
  }

  private HttpResponse<String> appendAgain(int phase, String word) {
    String request =
        """
        {"producer":"till-%s","sequence":0,"records":[{"value":"%s"},{"value":"%s"}]}\
        """
            .formatted(
                phase,
                padded(word + " " + phase + " 0", 1_100),
                padded(word + " " + phase + " 1", 1_100));
    return cluster.call("POST", "/logs/tills-" + phase + "/records", request);
  }

  @Test
  @Order(3)
  void logKeepsItsIdentityAndThatOfADeletedLogOfItsNameIsRefused() {
    assertThat(cluster.call("GET", "/logs/again/records?logId=3", "").statusCode()).isEqualTo(200);
    assertThat(cluster.call("GET", "/logs/again/records?logId=2", "").statusCode()).isEqualTo(404);
  }

  /** Runs after the other tests of logs, because it deletes them. */
  @Test
  @Order(4)
  void backupsOfLogsAreRestoredWhole() throws IOException {
    for (String log : describeLogs().keySet()) {
      if (!log.equals("default")) {
        var _ = cluster.call("DELETE", "/logs/" + log, "");
      }
    }
    assertThat(describeLogs()).containsOnlyKeys("default");

    cluster.run("log", "restore", cluster.at(), "" + directory.resolve("logs.backup"));
    assertThat(describeLogs()).isEqualTo(LOGS_OF_BACKUP);
    assertRecordsOfBackup();

    cluster.run(
        "log", "restore", cluster.at(), "--log", "copy", "" + directory.resolve("late.backup"));
    assertThat(describeLogs().get("copy")).isEqualTo(LOGS_OF_BACKUP.get("late-0"));
    assertThat(read("copy")).isEqualTo(variedRecords(5_000_000_000L));
  }

  @Test
  void programsHaveTheirStatesAndOutput() {
    assertProgram("Noisy-bee762@a", "finished", "0", 0);
    assertProgram("Noisy-a833f6@a", "failed", "7", 7);
    assertProgram("Noisy-15b66c@a", "cancelled", "wait", 143);
    assertProgram("Noisy-269e8f@a", "lost", "wait", 3);
  }

  private void assertProgram(String name, String state, String argument, int status) {
    assertThat(cluster.run("jobs", cluster.at(), "--programs"))
        .containsPattern("(?m)^%s .* dev +%s\\b".formatted(state, name));

    assertThat(cluster.runProcess(status, "attach", cluster.at(), name))
        .contains("out größe " + argument, "err " + argument);
  }

  /** A result that says {@code new} was computed again, because the stored one had been deleted. */
  @Test
  void releasedProgramFindsItsResultsStateAndEntitiesAndTheBackupRestoresThose() {
    assertThat(
            cluster.runProcess(
                0, "submit", cluster.at(), "--local", "--main=Stored", PROGRAM, "read", "new"))
        .filteredOn(line -> line.startsWith("= "))
        .containsExactly(
            "= kept/graph [written, true, true, true, Colour, {GREEN=3}, 12, 70, 5, north]",
            "= kept/foreign foreign written",
            "= kept/dates written 2026-09-30 06:07:08 2026-09-30T06:07:08.123456789Z",
            "= gone/1 new",
            "= gone/2 new",
            "= gone/again second",
            "= state [2026-09-30]",
            "= lease 30000 2026-09-30T06:07:08.123456789Z 1700000000000 2.75 [1, -1] [PT1H30M]",
            "= lease-a refused",
            "= lease-b refused");

    String stored = cluster.run("entities", cluster.at(), "show", "lease-a", "one");
    cluster.run("entities", cluster.at(), "delete", "lease-a", "one");
    cluster.run("entities", cluster.at(), "restore", "" + directory.resolve("entities.backup"));
    assertThat(cluster.run("entities", cluster.at(), "show", "lease-a", "one"))
        .contains("30000")
        .isEqualTo(stored);
  }
}
