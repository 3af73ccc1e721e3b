package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts the three workers of a cluster of commit 71629e25, which were killed with claims of
 * results, unfinished writes of datasets, and programs with restarts. The data of phase 0 was
 * written before the snapshots, and that of phase 1 is only in the Raft logs. The archive's {@code
 * three.json} has the names and numbers that the nodes chose. Never regenerate the archive.
 */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class UnfinishedWorkCompatibilityIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ACCESS_KEY = "SAMPLEKEY71629E25";
  private static final String SECRET_KEY = "the-secret-of-this-sample-alone";

  /** The archive's {@code Stored.java}, as that release has compiled and shipped it. */
  private static final String PROGRAM =
      "a/code/728d866ca3ceea6faca2270d26d79c7ad5cd6cb6817983b98f3a0c5fa97e36b4.jar";

  private static final Map<String, String> OBJECTS =
      Map.of(
          "report/part-00000", "größe\n",
          "report/part-00001", "second\n",
          "report/part-notes", "no part\n",
          "place/part-00000", "",
          "place/part-00001", "4\n",
          "table/part-00000", "town,kilos,note\r\nAlby,4,\"a, b\"\r\nBo,5,c\r\n");

  private static Path directory;
  private static ReleasedCluster cluster;
  private static JsonNode noted;

  @BeforeAll
  static void startWorkers(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = new ReleasedCluster("cluster-71629e25", directory);
    noted = JSON.readTree(directory.resolve("three.json").toFile());
    // The program that was running ends when it finds this file.
    Path gates = Files.createDirectory(directory.resolve("gates"));
    Files.createFile(gates.resolve("running"));
    cluster.startWorkers(worker ->
        worker
            .withArgs(Stream.concat(worker.args().stream(), Stream.of("--service=files")).toList())
            .withEnvironment("SAMPLE_GATES", gates.toString())
            .withEnvironment("CUSINART_FILES_ACCESS_KEY", ACCESS_KEY)
            .withEnvironment("CUSINART_FILES_SECRET_KEY", SECRET_KEY));
  }

  @AfterAll
  static void stopWorkers() {
    cluster.close();
  }

  private static void assertLog(String name, JsonNode logId) throws IOException {
    assertThat(cluster.get("/logs/%s/records?text&logId=%s".formatted(name, logId)))
        .isEqualTo(
            JSON.readTree(
                """
                {"next":2,"records":[
                {"offset":0,"text":"größe\\t1","keyText":"user-42","headers":[{"name":"till","text":"süd"}]},
                {"offset":1,"value":"AP8="}]}
                """));
    assertThat(cluster.get("/logs/" + name + "/groups/billing").path("offset").asInt()).isOne();
  }

  @Test
  @Order(1)
  void logsKeepTheirIdentitiesAndARestoredOneGetsAnother() throws IOException {
    assertThat(cluster.get("/logs").path("logs")).hasSize(7).hasSameSizeAs(noted.path("logs"));
    for (Map.Entry<String, JsonNode> log : noted.path("logs").properties()) {
      assertLog(log.getKey(), log.getValue().path(0));
    }
    for (int phase = 0; phase < 2; phase++) {
      String deleted =
          "/logs/again-%s/records?logId=%s".formatted(phase, noted.path("stale " + phase));
      assertThat(cluster.call("GET", deleted, "").statusCode()).isEqualTo(404);
    }

    var _ = cluster.call("DELETE", "/logs/till-0", "");
    cluster.run("log", "restore", cluster.at(), "" + directory.resolve("till.backup"));
    JsonNode restored = cluster.get("/logs/till-0").path("logId");
    assertThat(restored).isNotEqualTo(noted.at("/logs/till-0/0"));
    assertLog("till-0", restored);
  }

  private static String s3(String method, String path) {
    String reply = cluster.callS3(ACCESS_KEY + ":" + SECRET_KEY, method, path, "");
    assertThat(reply).doesNotContain("<Error>");
    return reply;
  }

  private static List<String> elements(String xml, String name) {
    return Pattern.compile("(?s)<%s>(.*?)</%s>".formatted(name, name))
        .matcher(xml)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static String uploadOf(int phase) {
    return "/%s/report/part-%%2A?uploadId=%s"
        .formatted(phase, noted.path("uploads").path(phase + "/report/part-*").path(0).asText());
  }

  @Test
  @Order(2)
  void objectsHaveTheirLastPartsAndAnUnfinishedWriteCanBeAborted() {
    for (int phase = 0; phase < 2; phase++) {
      assertThat(elements(s3("GET", uploadOf(phase)), "Size")).containsExactly("11");
    }
    s3("DELETE", uploadOf(1));
    assertThat(elements(s3("GET", "?uploads="), "Key")).containsExactly("0/report/part-*");

    ObjectNode listed = JSON.createObjectNode();
    for (String object : elements(s3("GET", "?list-type=2"), "Contents")) {
      String key = elements(object, "Key").getFirst();
      Stream.of("Size", "ETag", "LastModified")
          .map(name -> elements(object, name).getFirst())
          .forEach(listed.putArray(key)::add);
      assertThat(s3("GET", "/" + key)).as(key).isEqualTo(OBJECTS.get(key.substring(2)));
    }
    assertThat(listed).isEqualTo(noted.path("objects"));
  }

  /** A result that says {@code new} was computed now, because its key had only a claim. */
  @Test
  @Order(3)
  void releasedProgramFindsItsResultsTakesOverClaimsAndReplacesADataset() {
    List<String> lines =
        cluster.runProcess(0, "submit", cluster.at(), "--local", "--main=Stored", PROGRAM, "read");

    for (String phase : List.of("= 0/", "= 1/")) {
      assertThat(lines)
          .contains(
              phase + "rows [2 [town, kilos, note] a, b, 3 [town, kilos, note] c]",
              phase + "kept [written]",
              phase + "held [new]",
              phase + "failed new");
    }
    assertThat(elements(s3("GET", "?list-type=2&prefix=0%2Freport"), "Key"))
        .containsExactly("0/report/part-00000", "0/report/part-notes");
    assertThat(s3("GET", "/0/report/part-00000")).isEqualTo("third\n");
  }

  private static String nameOf(String program) {
    return noted.path("programs").path(program).asText();
  }

  /** The output shows the arguments, variable, property and file of the launch. */
  @ParameterizedTest
  @CsvSource({"finished,0", "lost,3", "failed,7", "cancelled,143", "moved,0", "running,0"})
  @Order(4)
  void programHasItsOutputAndExitStatus(String program, int status) {
    assertThat(cluster.runProcess(status, "attach", cluster.at(), nameOf(program)))
        .contains(program + "|two words|süd|19 \"%\"|same");
  }

  @ParameterizedTest
  @ValueSource(strings = {"finished", "lost", "moved", "running"})
  @Order(5)
  void fetchGetsTheNewAndTheChangedFileOfAProgram(String program) {
    cluster.runProcess(0, "fetch", cluster.at(), nameOf(program), "--to", program);

    Path fetched = directory.resolve(program);
    assertThat(fetched.resolve("in/changed.txt")).hasContent("first\nmore\n");
    assertThat(ReleasedFiles.resolve(fetched, "out/größe 1.txt")).hasContent(program);
    assertThat(fetched.resolve("in/same.txt")).doesNotExist();
  }

  @Test
  @Order(6)
  void onlyTheProgramThatWasRunningHasAFurtherAttempt() {
    Map<String, String> expected =
        Map.of(
            nameOf("finished"), "dev finished - -",
            nameOf("lost"), "dev lost - -",
            nameOf("failed"), "dev failed 1 2",
            nameOf("cancelled"), "dev cancelled 1 2",
            nameOf("moved"), "dev finished 2 1",
            nameOf("running"), "dev finished 2 1");

    await()
        .atMost(ReleasedCluster.TIMEOUT)
        .untilAsserted(() -> assertThat(cluster.describePrograms()).isEqualTo(expected));
  }
}
