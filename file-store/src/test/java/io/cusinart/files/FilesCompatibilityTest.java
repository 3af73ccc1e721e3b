package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Opens a data directory of version 10ada3e4. The objects below {@code 0/} are in its snapshots,
 * and those below {@code 1/} only in its logs. The archive never changes.
 */
@Tag("cluster")
@Timeout(120)
@Tag("slow")
final class FilesCompatibilityTest {

  private static final String B = "sample";
  private static final Path ARCHIVE =
      Path.of("src/test/resources/compatibility/files-10ada3e4.zip");

  /** Returns a text that differs in every 64 KiB. */
  private static String text(String name, int size) {
    var text = new StringBuilder();
    for (int block = 0; text.length() < size; block++) {
      text.append((name + " block " + block + "\n").repeat(8_192), 0, 65_536);
    }
    return text.substring(0, size);
  }

  private static Map<String, byte[]> expectedObjects() {
    var texts = new TreeMap<String, String>();
    var all = new TreeMap<String, byte[]>();
    var everyByte = new byte[256];
    for (int i = 0; i < everyByte.length; i++) {
      everyByte[i] = (byte) i;
    }
    for (int phase = 0; phase < 2; phase++) {
      for (int i = 0; i < 12; i++) {
        texts.put(phase + "/small/" + i + ".txt", "object " + i + " of phase " + phase + "\n");
      }
      texts.put(phase + "/empty", "");
      texts.put(phase + "/folder/", "");
      texts.put(phase + "/" + "k".repeat(1_022), "the longest key");
      texts.put(phase + "/metadata.csv", "id,name\n1,Ada\n");
      texts.put(phase + "/copy", "shared");
      texts.put(
          phase + "/multipart", text("whole part 1", (5 << 20) + 1) + text("whole part 2", 70_000));
      all.put(phase + "/größe 鍵+🔑%.bin", everyByte);
    }
    texts.put("0/two-chunks.txt", text("two chunks", (16 << 20) + 70_001));
    texts.put("replaced", "phase 1");
    texts.forEach((key, text) -> all.put(key, text.getBytes(UTF_8)));
    return all;
  }

  private static void unpack(Path directory) throws IOException {
    try (FileSystem archive = FileSystems.newFileSystem(ARCHIVE);
        Stream<Path> entries = Files.walk(archive.getPath(""))) {
      for (Path each : entries.filter(Files::isRegularFile).toList()) {
        Path target = directory.resolve(each.toString());
        Files.createDirectories(target.getParent());
        Files.copy(each, target);
      }
    }
  }

  private static Cusinart start(Path directory) {
    FilesSettings.Timing usual = FilesSettings.defaults().timing();
    var timing =
        new FilesSettings.Timing(
            Duration.ofMinutes(1), usual.lease(), usual.replaceAfter(), usual.scrubInterval());
    var plugin = new FilesPlugin(new FilesSettings("127.0.0.1", 0, "", "", 0, timing));
    return Cusinart.start(
        NodeSettings.defaults().withName("solo").withPort(0).withData(directory.toString()),
        Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withPlugin(plugin)));
  }

  /** Creates a client with the key pair that only the stored directory knows. */
  private static S3Client s3(Cusinart node) {
    int port = Objects.requireNonNull(node.serviceAddresses().get("files")).getPort();
    return S3Client.builder()
        .endpointOverride(URI.create("http://127.0.0.1:" + port))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("sample", "sample-secret")))
        .build();
  }

  @Test
  void objectsHeadersUploadsAndKeysOfTheFirstFormatAreWhole(@TempDir Path directory)
      throws IOException {
    unpack(directory);
    try (Cusinart node = start(directory);
        S3Client s3 = s3(node)) {
      ObjectStore store = ObjectStores.open(node);
      Map<String, byte[]> expected = expectedObjects();

      assertThat(store.buckets()).containsExactly("empty", "other", B);
      assertThat(store.list(B, ""))
          .extracting(ObjectInfo::key)
          .containsExactlyElementsOf(expected.keySet());
      for (var each : expected.entrySet()) {
        assertContent(store, B, each.getKey(), each.getValue());
      }
      assertThat(store.stat(B, "0/copy").orElseThrow().modified())
          .isEqualTo(Instant.parse("2026-12-26T16:36:41.873Z"));
      for (String phase : List.of("0/", "1/")) {
        var head = s3.headObject(each -> each.bucket(B).key(phase + "multipart"));
        assertThat(head.eTag()).endsWith("-2\"");
        assertThat(head.contentType()).isEqualTo("text/csv; charset=utf-8");
        assertThat(head.metadata()).isEqualTo(Map.of("mtime", "1700000000.5", "owner", "ada"));
      }
      complete(s3, "0/unfinished", "0000000000000016");
      complete(s3, "1/unfinished", "000000000000034d");
      assertContent(store, B, "0/unfinished", text("open part 1", (5 << 20) + 1).getBytes(UTF_8));
      assertContent(store, B, "1/unfinished", text("open part 2", 70_000).getBytes(UTF_8));
    }
  }

  private static void complete(S3Client s3, String key, String upload) {
    List<CompletedPart> parts =
        s3.listParts(each -> each.bucket(B).key(key).uploadId(upload)).parts().stream()
            .map(each ->
                CompletedPart.builder().partNumber(each.partNumber()).eTag(each.eTag()).build())
            .toList();
    s3.completeMultipartUpload(
        each -> each.bucket(B).key(key).uploadId(upload).multipartUpload(it -> it.parts(parts)));
  }
}
