package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static io.cusinart.files.FilesCluster.assertError;
import static io.cusinart.files.FilesCluster.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.Part;

/** Multipart uploads of the AWS SDK for Java, against one node. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class S3MultipartTest {

  private static final String B = "shared";

  private final Path directory;
  private final FilesCluster cluster;
  private final S3Client s3;

  S3MultipartTest() throws IOException {
    directory = TemporaryDirectory.create();
    cluster = new FilesCluster(directory, "scrub-interval = 2s").start("a");
    s3 = cluster.s3("a");
    s3.createBucket(each -> each.bucket(B));
  }

  @AfterAll
  void stop() {
    s3.close();
    cluster.close();
    TemporaryDirectory.delete(directory);
  }

  private String get(String key) {
    return s3.getObjectAsBytes(each -> each.bucket(B).key(key)).asUtf8String();
  }

  @Test
  void theAsynchronousClientUploadsCopiesAndDownloadsInParts() throws IOException {
    byte[] content = randomBytes(18 << 20);
    try (var async =
        S3AsyncClient.builder()
            .endpointOverride(cluster.endpoint("a"))
            .region(Region.US_EAST_1)
            .credentialsProvider(FilesCluster.CREDENTIALS)
            .forcePathStyle(true)
            .multipartEnabled(true)
            .build()) {
      var put =
          async.putObject(each -> each.bucket(B).key("large"), AsyncRequestBody.fromBytes(content));
      assertThat(put.join().eTag()).endsWith("-3\"");
      async
          .copyObject(each ->
              each.sourceBucket(B).sourceKey("large").destinationBucket(B).destinationKey("large2"))
          .join();
      var got =
          async.getObject(each -> each.bucket(B).key("large2"), AsyncResponseTransformer.toBytes());
      assertThat(Arrays.equals(got.join().asByteArrayUnsafe(), content)).isTrue();
    }
    s3.createBucket(each -> each.bucket("other"));
    s3.copyObject(each ->
        each.sourceBucket(B).sourceKey("large").destinationBucket("other").destinationKey("k"));
    assertContent(cluster.store("a"), "other", "k", content);
  }

  @Test
  void uploadsAndPartsAreListedInPagesAndCompletionIsRepeatable() {
    List<String> ids =
        Stream.of("up/1", "up/1", "up/2")
            .map(key -> s3.createMultipartUpload(each -> each.bucket(B).key(key)).uploadId())
            .toList();
    String id = ids.getFirst();
    IntStream.of(3, 1, 2)
        .forEach(n ->
            s3.uploadPart(
                each -> each.bucket(B).key("up/1").uploadId(id).partNumber(n),
                RequestBody.fromString("p" + n)));

    assertThat(
            s3.listMultipartUploadsPaginator(each -> each.bucket(B).prefix("up/").maxUploads(1))
                .uploads())
        .extracting(MultipartUpload::uploadId)
        .containsExactlyElementsOf(ids);
    List<Part> parts =
        s3
            .listPartsPaginator(each -> each.bucket(B).key("up/1").uploadId(id).maxParts(2))
            .parts()
            .stream()
            .toList();
    assertThat(parts).extracting(Part::partNumber).containsExactly(1, 2, 3);
    var second = CompletedPart.builder().partNumber(2).eTag(parts.get(1).eTag()).build();
    for (int i = 0; i < 2; i++) {
      s3.completeMultipartUpload(
          each -> each.bucket(B).key("up/1").uploadId(id).multipartUpload(it -> it.parts(second)));
    }
    assertError(
        404,
        "NoSuchUpload",
        () -> s3.abortMultipartUpload(each -> each.bucket(B).key("up/1").uploadId(id)));
    assertThat(get("up/1")).isEqualTo("p2");
  }

  /** Uploads parts with their CRC32, and returns the request that completes the upload. */
  private CompleteMultipartUploadRequest uploadParts(String key, byte[]... contents) {
    String id = s3.createMultipartUpload(each -> each.bucket(B).key(key)).uploadId();
    var parts = new ArrayList<CompletedPart>();
    for (byte[] content : contents) {
      int number = parts.size() + 1;
      var stored =
          s3.uploadPart(
              each ->
                  each.bucket(B)
                      .key(key)
                      .uploadId(id)
                      .partNumber(number)
                      .checksumAlgorithm(ChecksumAlgorithm.CRC32),
              RequestBody.fromBytes(content));
      parts.add(
          CompletedPart.builder()
              .partNumber(number)
              .eTag(stored.eTag())
              .checksumCRC32(stored.checksumCRC32())
              .build());
    }
    return CompleteMultipartUploadRequest.builder()
        .bucket(B)
        .key(key)
        .uploadId(id)
        .multipartUpload(it -> it.parts(parts))
        .build();
  }

  private void assertNotCompleted(
      String code, CompleteMultipartUploadRequest request, CompletedPart... parts) {
    var changed = request.toBuilder().multipartUpload(it -> it.parts(parts)).build();
    assertError(400, code, () -> s3.completeMultipartUpload(changed));
  }

  @Test
  void anUploadWithAWrongSizeOrChecksumIsRefusedAndStaysOpen() throws IOException {
    byte[] content = randomBytes((5 << 20) + 3);
    var crc = new CRC32();
    crc.update(content);
    String checksum =
        Base64.getEncoder()
            .encodeToString(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
    var plain =
        uploadParts(
            "claims",
            Arrays.copyOf(content, 5 << 20),
            Arrays.copyOfRange(content, 5 << 20, content.length));
    var sized = plain.copy(it -> it.mpuObjectSize((long) content.length));
    var summed = plain.copy(it -> it.checksumCRC32(checksum));
    CompletedPart first = plain.multipartUpload().parts().getFirst();
    CompletedPart last = plain.multipartUpload().parts().getLast();

    assertNotCompleted("InvalidRequest", sized, first);
    assertNotCompleted("BadDigest", summed, first);
    assertNotCompleted("InvalidPartOrder", summed, last, first);
    assertNotCompleted("InvalidPart", sized, first, last.copy(it -> it.eTag(first.eTag())));
    assertNotCompleted("InvalidPart", plain, first, last.copy(it -> it.checksumCRC32(checksum)));
    assertNotCompleted("BadDigest", summed, first.copy(it -> it.checksumCRC32(null)));
    assertError(404, "NoSuchKey", () -> get("claims"));

    var right = sized.copy(it -> it.checksumCRC32(checksum));
    String etag = s3.completeMultipartUpload(right).eTag();
    assertThat(s3.completeMultipartUpload(right).eTag()).isEqualTo(etag);
    assertNotCompleted("BadDigest", right.copy(it -> it.checksumCRC32("AAAAAQ==")), first, last);
    assertContent(cluster.store("a"), B, "claims", content);
    s3.deleteObject(each -> each.bucket(B).key("claims"));
    assertError(404, "NoSuchUpload", () -> s3.completeMultipartUpload(right));
  }

  @Test
  void aPartWithoutAKeptChecksumIsRead() {
    s3.putObject(each -> each.bucket(B).key("source"), RequestBody.fromString("abc"));
    var replaced = uploadParts("read", new byte[] {1});
    String staleCrc = replaced.multipartUpload().parts().getFirst().checksumCRC32();
    String etag =
        s3.uploadPartCopy(each ->
                each.sourceBucket(B)
                    .sourceKey("source")
                    .destinationBucket(B)
                    .destinationKey("read")
                    .uploadId(replaced.uploadId())
                    .partNumber(1))
            .copyPartResult()
            .eTag();
    var part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    var request = replaced.copy(it -> it.multipartUpload(all -> all.parts(part)));

    assertThat(
            s3.listParts(each -> each.bucket(B).key("read").uploadId(request.uploadId())).parts())
        .hasSize(1);
    assertNotCompleted("BadDigest", request.copy(it -> it.checksumCRC32(staleCrc)), part);
    assertNotCompleted("BadDigest", request.copy(it -> it.checksumSHA256(staleCrc)), part);
    s3.completeMultipartUpload(
        request.copy(
            it -> it.checksumCRC32("NSRBwg==").checksumSHA1("qZk+NkcGgWq6PiVxeFDCbJzQ2J0=")));
    assertThat(get("read")).isEqualTo("abc");
  }
}
