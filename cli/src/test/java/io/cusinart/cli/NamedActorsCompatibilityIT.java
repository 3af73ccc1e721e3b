package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts the three workers of a cluster of commit 6e4bf13b, which were killed with named actors and
 * their checkpoints, batches of commands to entities, a job whose batch had claimed keys, and open
 * uploads with checksums. The archive's {@code Stored.java} has written the data, and reads it.
 * Never regenerate the archive.
 */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
final class NamedActorsCompatibilityIT {

  /** The S3 keys in the data directories, which belong to this sample alone. */
  private static final String KEYS =
      "CUSIA4351996D78AADDA:db3db11f3cc5132aecb18bcd1e745374771a0cd6";

  private static final int INPUTS = 600;

  /** The input that was running when the workers were killed. */
  private static final int STUCK = 400;

  private static JsonNode expected;
  private static ReleasedCluster cluster;
  private static List<String> output;

  @BeforeAll
  static void startWorkersAndRunTheProgram(@TempDir Path directory) throws IOException {
    cluster = new ReleasedCluster("cluster-6e4bf13b", directory);
    expected = new ObjectMapper().readTree(directory.resolve("expected.json").toFile());
    askForNamesAgain(directory.resolve("Stored.java"));
    cluster.startWorkers(worker ->
        worker.withArgs(
            Stream.concat(worker.args().stream(), Stream.of("--service=files")).toList()));
    String command =
        "submit %s --local Stored.java ready checkpoints more-checkpoints name handles states replies job"
            .formatted(cluster.at('c'));
    output = cluster.runProcess(0, command.split(" ", -1));
  }

  /** The stored handles have lost a call. A request without a factory finds what they create. */
  private static void askForNamesAgain(Path program) throws IOException {
    Files.writeString(
        program,
        Files.readString(program)
            .replace(
                "\" \" + each.diary.as(Diary.class)",
                "\" \" + engine.named(each.diary.name(), Diary.class).as(Diary.class)"));
  }

  @AfterAll
  static void stopWorkers() {
    cluster.close();
  }

  private static String resultOf(String step) {
    String prefix = "= " + step + ": ";
    return output.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no result of " + step + " in " + output));
  }

  @Test
  void actorsHaveTheirLastSavedStatesAndSaveAgain() {
    assertThat(resultOf("checkpoints"))
        .isEqualTo(
            "[stopped=[one, two], reloaded=[before], killed=[saved], unsaved=[],"
                + " Shop/v1.2:a_b-7=[größe], large=20000 lines with the hash -754285551]");
    assertThat(resultOf("more-checkpoints"))
        .isEqualTo("[[one, two, new], [before, new], [saved, new], [new], [größe, new]]");
  }

  @Test
  void nameOfALostActorIsTakenOver() {
    assertThat(resultOf("name")).isEqualTo("new");
  }

  @Test
  void storedHandlesCreateTheirActorFromItsCheckpoint() {
    assertThat(resultOf("handles")).isEqualTo("[ada session [kept], ada session [kept]]");
  }

  @Test
  void entitiesHaveTheStatesAndTheKeptRepliesOfTheirBatches() {
    assertThat(resultOf("states"))
        .isEqualTo(
            "[[Till[cents=17600, last=[198, 199]], Till[cents=17600, last=[198, 199]], false]]");
    assertThat(resultOf("replies")).isEqualTo("[0 wrong, 17 17601, 0 wrong, 17 17601]");
  }

  /** A result is the input after {@code f} if the first run has computed it, and else {@code s}. */
  @Test
  void jobReusesTheResultsThatItHadReceivedAndComputesTheOthers() {
    List<String> results = List.of(resultOf("job").split(" ", -1));

    assertThat(results)
        .map(each -> each.substring(1))
        .isEqualTo(IntStream.range(0, INPUTS).mapToObj(Integer::toString).toList());
    assertThat(results)
        .contains("s" + STUCK)
        .containsAll(expected.required("done").valueStream().map(each -> "f" + each).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"two-parts", "replaced"})
  void openUploadListsItsPartsAndIsCompletedOnlyWithTheirChecksums(String key)
      throws NoSuchAlgorithmException {
    List<String> parts =
        key.equals("replaced")
            ? List.of("größe")
            : List.of("first\n".repeat(1 << 20), "second\n".repeat(9));
    var stale = new ArrayList<>(parts);
    stale.set(0, "an earlier part");

    String listing = cluster.callS3(KEYS, "GET", pathOfUpload(key), "");
    assertThat(Pattern.compile("<PartNumber>(.*?)<").matcher(listing).results())
        .map(match -> Integer.valueOf(match.group(1)))
        .isEqualTo(IntStream.rangeClosed(1, parts.size()).boxed().toList());
    assertThat(complete(key, stale)).contains("<Error>");
    assertThat(complete(key, parts)).contains("<CompleteMultipartUploadResult");
    assertThat(cluster.callS3(KEYS, "GET", "/" + key, "").equals(String.join("", parts))).isTrue();
  }

  private static String pathOfUpload(String key) {
    return "/%s?uploadId=%s".formatted(key, expected.at("/uploads/" + key + "/id").asText());
  }

  private static String complete(String key, List<String> parts) throws NoSuchAlgorithmException {
    String algorithm = key.equals("replaced") ? "CRC32" : "SHA256";
    var xml = new StringBuilder("<CompleteMultipartUpload>");
    for (int i = 0; i < parts.size(); i++) {
      String etag = expected.at("/uploads/" + key + "/etags/" + i).asText();
      String checksum = Base64.getEncoder().encodeToString(checksumOf(algorithm, parts.get(i)));
      xml.append(
          "<Part><PartNumber>%s</PartNumber><ETag>%s</ETag><Checksum%s>%s</Checksum%s></Part>"
              .formatted(i + 1, etag, algorithm, checksum, algorithm));
    }
    return cluster.callS3(KEYS, "POST", pathOfUpload(key), xml + "</CompleteMultipartUpload>");
  }

  private static byte[] checksumOf(String algorithm, String part) throws NoSuchAlgorithmException {
    if (algorithm.equals("SHA256")) {
      return MessageDigest.getInstance("SHA-256").digest(part.getBytes(UTF_8));
    }
    var crc = new CRC32();
    crc.update(part.getBytes(UTF_8));
    return ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
  }
}
