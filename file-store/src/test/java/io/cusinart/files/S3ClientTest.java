package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertError;
import static io.cusinart.files.FilesCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** The AWS SDK for Java, and requests written by hand, against one node. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class S3ClientTest {

  private static final String B = "shared";

  private final Path directory;
  private final FilesCluster cluster;
  private final S3Client s3;
  private final S3Presigner presigner;

  S3ClientTest() throws IOException {
    directory = TemporaryDirectory.create();
    cluster = new FilesCluster(directory, "scrub-interval = 2s").start("a");
    s3 = cluster.s3("a");
    presigner =
        S3Presigner.builder()
            .endpointOverride(cluster.endpoint("a"))
            .region(Region.US_EAST_1)
            .credentialsProvider(FilesCluster.CREDENTIALS)
            .serviceConfiguration(S3Configuration.builder().pathStyleAccessEnabled(true).build())
            .build();
    s3.createBucket(each -> each.bucket(B));
  }

  @AfterAll
  void stop() {
    presigner.close();
    s3.close();
    cluster.close();
    TemporaryDirectory.delete(directory);
  }

  private String put(String key, String text, Consumer<PutObjectRequest.Builder> options) {
    return s3.putObject(
            each -> options.accept(each.bucket(B).key(key)), RequestBody.fromString(text))
        .eTag();
  }

  private String get(String key, Consumer<GetObjectRequest.Builder> options) {
    return s3.getObjectAsBytes(each -> options.accept(each.bucket(B).key(key))).asUtf8String();
  }

  private String presignPut(String key) {
    return presigner
        .presignPutObject(url ->
            url.signatureDuration(Duration.ofHours(1))
                .putObjectRequest(each -> each.bucket(B).key(key)))
        .url()
        .getFile();
  }

  /** Sends a request with these headers, each ended by CRLF, and returns the whole reply. */
  private String send(String methodAndPath, String headers, String body) throws IOException {
    URI endpoint = cluster.endpoint("a");
    try (var socket = new Socket(InetAddress.ofLiteral(endpoint.getHost()), endpoint.getPort())) {
      socket.setSoTimeout(60_000);
      String request =
          "%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %s\r\n%s\r\n%s"
              .formatted(methodAndPath, endpoint.getAuthority(), body.length(), headers, body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void aStreamedBodyIsStoredWithoutItsFramingAndWithItsHeaders() {
    String text = "é".repeat(200_000);
    for (var each :
        List.of(
            ChecksumAlgorithm.CRC32,
            ChecksumAlgorithm.CRC32_C,
            ChecksumAlgorithm.SHA1,
            ChecksumAlgorithm.SHA256)) {
      put(
          "streamed",
          text,
          it ->
              it.checksumAlgorithm(each).contentEncoding("identity").metadata(Map.of("a", "b  c")));
      assertThat(get("streamed", _ -> {})).isEqualTo(text);
    }
    var head = s3.headObject(each -> each.bucket(B).key("streamed"));

    assertThat(head.contentLength()).isEqualTo(400_000);
    assertThat(head.contentEncoding()).isEqualTo("identity");
    assertThat(head.metadata()).isEqualTo(Map.of("a", "b  c"));
    assertThat(put("empty", "", _ -> {})).isEqualTo("\"d41d8cd98f00b204e9800998ecf8427e\"");
    assertThat(get("empty", _ -> {})).isEmpty();
  }

  @Test
  void aBodyThatDoesNotMatchAChecksumIsNotStored() {
    // The check value of CRC-64/NVME.
    put("sum", "123456789", each -> each.checksumCRC64NVME("rosUhgp5mIg="));

    assertError(
        400,
        "BadDigest",
        () -> put("sum", "other", each -> each.checksumCRC64NVME("rosUhgp5mIg=")));
    assertError(
        400, "BadDigest", () -> put("sum", "other", each -> each.checksumCRC32("AAAAAA==")));
    assertError(
        400,
        "BadDigest",
        () -> put("sum", "other", each -> each.contentMD5("1B2M2Y8AsgTpgAmY7PhCfg==")));
    assertThat(get("sum", _ -> {})).isEqualTo("123456789");
  }

  @Test
  void keysAreDataAndNeverPaths() throws IOException {
    var keys =
        new TreeSet<>(
            List.of(
                "../../../escaped",
                "a/c/../b",
                "a//b",
                "/lead",
                "%2e%2e%2f",
                "<&>\"'",
                "a b+c",
                "q?x#y",
                "CON",
                "dir/",
                "tab\tcr\rlf\n",
                "é€",
                "\\",
                "k".repeat(1_024)));
    s3.createBucket(each -> each.bucket("names"));
    keys.forEach(
        key -> s3.putObject(each -> each.bucket("names").key(key), RequestBody.fromString(key)));

    for (Optional<String> encoding : List.of(Optional.<String>empty(), Optional.of("url"))) {
      assertThat(
              s3.listObjectsV2Paginator(each ->
                      each.bucket("names")
                          .maxKeys(2)
                          .applyMutation(it -> encoding.ifPresent(it::encodingType)))
                  .contents())
          .extracting(S3Object::key)
          .containsExactlyElementsOf(keys);
    }
    keys.forEach(key ->
        assertThat(s3.getObjectAsBytes(each -> each.bucket("names").key(key)).asUtf8String())
            .isEqualTo(key));
    assertThat(s3.listObjects(each -> each.bucket("names").delimiter("/")).commonPrefixes())
        .extracting(CommonPrefix::prefix)
        .containsExactly("../", "/", "a/", "dir/");
    assertThat(cluster.chunks("a"))
        .allMatch(each -> each.getFileName().toString().matches("[0-9a-f-]{33}(\\.upload)?"));
    assertError(400, "KeyTooLongError", () -> put("k".repeat(1_025), "", _ -> {}));
    assertError(409, "BucketNotEmpty", () -> s3.deleteBucket(each -> each.bucket("names")));
    var all = keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
    s3.deleteObjects(each -> each.bucket("names").delete(it -> it.objects(all)));
    s3.deleteBucket(each -> each.bucket("names"));
    assertError(404, "NoSuchBucket", () -> s3.listObjectsV2(each -> each.bucket("names")));
  }

  @Test
  void rangesAndConditionsOfReads() {
    String etag = put("digits", "0123456789", _ -> {});

    Map.of(
            "2-4",
            "234",
            "7-",
            "789",
            "-2",
            "89",
            "-99",
            "0123456789",
            "8-99999999999999999999",
            "89",
            "5-2",
            "0123456789")
        .forEach((range, text) ->
            assertThat(get("digits", each -> each.range("bytes=" + range))).isEqualTo(text));
    assertError(416, "InvalidRange", () -> get("digits", each -> each.range("bytes=10-")));
    assertError(412, "PreconditionFailed", () -> get("digits", each -> each.ifMatch("\"other\"")));
    assertError(
        412,
        "PreconditionFailed",
        () -> get("digits", each -> each.ifUnmodifiedSince(Instant.EPOCH)));
    assertThatThrownBy(() -> get("digits", each -> each.ifNoneMatch(etag)))
        .hasMessageContaining("304");
    assertError(404, "NoSuchKey", () -> get("absent", _ -> {}));
  }

  @Test
  void oneOfThirtyTwoConditionalWritesWins() throws InterruptedException {
    List<Callable<String>> rivals =
        IntStream.range(0, 32)
            .<Callable<String>>mapToObj(
                i -> () -> put("lock", "" + i, each -> each.ifNoneMatch("*")))
            .toList();
    List<Future<String>> results;
    try (var threads = Executors.newFixedThreadPool(32)) {
      results = new ArrayList<>(threads.invokeAll(rivals));
    }

    Future<String> winner = results.remove(Integer.parseInt(get("lock", _ -> {})));
    assertThat(results)
        .allSatisfy(each -> assertThat(each.exceptionNow()).hasMessageContaining("412"));
    put("lock", "next", each -> each.ifMatch(winner.resultNow()));
    assertError(
        412,
        "PreconditionFailed",
        () -> s3.deleteObject(each -> each.bucket(B).key("lock").ifMatch(winner.resultNow())));
  }

  /** Copies by a header that the SDK does not encode. */
  @SuppressWarnings("deprecation")
  private String copy(String source) {
    s3.copyObject(
        each -> each.copySource(B + "/" + source).destinationBucket(B).destinationKey("copied"));
    return get("copied", _ -> {});
  }

  @Test
  @SuppressWarnings("deprecation") // The SDK does not encode copySource.
  void aPlusInTheSourceOfACopyIsASpace() {
    String etag = put("C notes", "space", _ -> {});
    put("C+notes", "plus", _ -> {});
    String id = s3.createMultipartUpload(each -> each.bucket(B).key("copied")).uploadId();

    assertThat(copy("C+notes")).isEqualTo("space");
    assertThat(copy("C%2Bnotes")).isEqualTo("plus");
    assertThat(copy("C%20notes")).isEqualTo("space");
    var part =
        s3.uploadPartCopy(each ->
            each.copySource(B + "/C+notes")
                .destinationBucket(B)
                .destinationKey("copied")
                .uploadId(id)
                .partNumber(1));
    assertThat(part.copyPartResult().eTag()).isEqualTo(etag);

    s3.deleteObject(each -> each.bucket(B).key("C notes"));
    assertError(404, "NoSuchKey", () -> copy("C+notes"));
    assertThatThrownBy(() -> copy("C+notes")).hasMessageContaining("send a plus as %2B");
    assertThat(get("copied", _ -> {})).isEqualTo("space");

    s3.deleteObject(each -> each.bucket(B).key("copied"));
    assertError(404, "NoSuchKey", () -> copy("C+notes"));
    assertError(404, "NoSuchKey", () -> get("copied", _ -> {}));
  }

  @Test
  void aCopyWithAChecksumIsRefusedUnlessItOnlyNamesTheAlgorithm() {
    put("original", "text", _ -> {});
    var copy =
        CopyObjectRequest.builder()
            .sourceBucket(B)
            .sourceKey("original")
            .destinationBucket(B)
            .destinationKey("twin")
            .build();
    Function<String, CopyObjectRequest> with =
        name -> copy.copy(each -> each.overrideConfiguration(it -> it.putHeader(name, "AAAAAQ==")));

    assertError(400, "InvalidRequest", () -> s3.copyObject(with.apply("x-amz-checksum-crc32")));
    assertError(400, "BadDigest", () -> s3.copyObject(with.apply("Content-MD5")));
    assertError(404, "NoSuchKey", () -> get("twin", _ -> {}));
    s3.copyObject(copy.copy(each -> each.checksumAlgorithm(ChecksumAlgorithm.CRC32)));
    assertThat(get("twin", _ -> {})).isEqualTo("text");
  }

  @Test
  void unsupportedFeaturesChangeNothing() {
    put("kept", "old", _ -> {});

    Stream.<ThrowingCallable>of(
            () -> s3.putObjectAcl(each -> each.bucket(B).key("kept").acl("private")),
            () -> s3.deleteObjectTagging(each -> each.bucket(B).key("kept")),
            () -> s3.deleteObject(each -> each.bucket(B).key("kept").versionId("3")),
            () -> s3.deleteBucketPolicy(each -> each.bucket(B)),
            () -> put("kept", "new", each -> each.serverSideEncryption("AES256")),
            () -> put("kept", "new", each -> each.writeOffsetBytes(3L)),
            () -> put("kept", "new", each -> each.tagging("a=b")))
        .forEach(each -> assertError(501, "NotImplemented", each));
    assertThat(get("kept", _ -> {})).isEqualTo("old");
  }

  @Test
  void aPresignedUrlAllowsItsOwnRequestOnly() throws IOException {
    String url = presignPut("signed");

    assertThat(send("PUT " + url, "", "text")).startsWith("HTTP/1.1 200");
    assertThat(send("GET /shared/signed", "", "")).contains("403", "AccessDenied");
    assertThat(send("GET " + url, "", "")).contains("403", "SignatureDoesNotMatch");
    assertThat(send("PUT " + url.replace("/signed", "/other"), "", "x"))
        .contains("SignatureDoesNotMatch");
    assertThat(send("PUT " + url.replace("test-key", "else"), "", "x"))
        .contains("InvalidAccessKeyId");
    assertThat(send("PUT " + url, "x-amz-copy-source: shared/kept\r\n", ""))
        .contains("must be signed");
    assertThat(send("PUT /shared/%zz", "", "")).contains("400", "InvalidURI");
    assertThat(send("PUT /shared/%C3", "", "")).contains("400", "InvalidURI");
    assertThat(get("signed", _ -> {})).isEqualTo("text");
    assertError(
        400,
        "InvalidArgument",
        () -> get("signed", each -> each.responseContentType("a\r\nSet-Cookie: b")));
  }

  @Test
  void anUploadThatBreaksOffLeavesNoObjectAndNoFile() throws IOException {
    URI endpoint = cluster.endpoint("a");
    try (var socket = new Socket(InetAddress.ofLiteral(endpoint.getHost()), endpoint.getPort())) {
      String head =
          "PUT %s HTTP/1.1\r\nHost: %s\r\nContent-Length: 2000000\r\n\r\n"
              .formatted(presignPut("broken"), endpoint.getAuthority());
      socket.getOutputStream().write(head.getBytes(UTF_8));
      socket.getOutputStream().write(new byte[1_000_000]);
      await(() ->
          assertThat(cluster.chunks("a")).anyMatch(each -> each.toString().endsWith(".upload")));
    }

    await(() ->
        assertThat(cluster.chunks("a")).noneMatch(each -> each.toString().endsWith(".upload")));
    assertThat(cluster.store("a").stat(B, "broken")).isEmpty();
  }
}
