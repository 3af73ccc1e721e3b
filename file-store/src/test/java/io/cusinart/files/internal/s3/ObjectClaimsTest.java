package io.cusinart.files.internal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the checksums of a request to complete an upload with those of the stored bytes. */
final class ObjectClaimsTest {

  private static final String SIZE = "x-amz-mp-object-size";
  private static final String TYPE = "x-amz-checksum-type";

  private final Random random = new Random(1);
  private final List<byte[]> three = List.of(bytes(700), bytes(700), bytes(5));

  private byte[] bytes(int count) {
    var bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  private static byte[] digest(String algorithm, List<byte[]> pieces) {
    BodyDigest digest = BodyDigest.named(algorithm.toLowerCase(Locale.ROOT));
    pieces.forEach(each -> digest.sink().update(each, 0, each.length));
    return digest.result().get();
  }

  private static String checksum(String algorithm, List<byte[]> pieces) {
    return Base64.getEncoder().encodeToString(digest(algorithm, pieces));
  }

  private static ObjectClaims claims(Map<String, String> headers, List<Map<String, String>> parts) {
    return new ObjectClaims(
        S3Request.parse("POST", "/b/k", "", headers), new XmlRequest(Map.of(), parts));
  }

  private static List<StoredBytes> stored(List<byte[]> parts) {
    return parts.stream()
        .map(each ->
            new StoredBytes(each.length, Map.of(), sink -> sink.update(each, 0, each.length)))
        .toList();
  }

  private static String answer(ObjectClaims claims, List<StoredBytes> parts) {
    try {
      claims.verify(parts);
      return claims.isEmpty() ? "nothing stated" : "verified";
    } catch (S3Exception refused) {
      return refused.code;
    }
  }

  /** Returns the answer, which must not depend on whether the parts are listed with checksums. */
  private static String answer(String algorithm, String type, String claimed, List<byte[]> parts) {
    var headers =
        Map.of("x-amz-checksum-" + algorithm.toLowerCase(Locale.ROOT), claimed, TYPE, type);
    List<Map<String, String>> listed =
        parts.stream()
            .map(each -> Map.of("Checksum" + algorithm, checksum(algorithm, List.of(each))))
            .toList();
    String answer = answer(claims(headers, listed), stored(parts));
    assertThat(answer(claims(headers, Collections.nCopies(parts.size(), Map.of())), stored(parts)))
        .isEqualTo(answer);
    return answer;
  }

  @ParameterizedTest
  @ValueSource(strings = {"CRC32", "CRC32C", "CRC64NVME", "MD5", "SHA1", "SHA256", "SHA512"})
  void checksumOfAllBytesIsVerifiedForAnyParts(String algorithm) {
    for (int i = 0; i < 200; i++) {
      List<byte[]> parts =
          Stream.generate(() -> bytes(random.nextInt(1 << random.nextInt(16))))
              .limit(1 + random.nextInt(6))
              .toList();

      assertThat(answer(algorithm, "FULL_OBJECT", checksum(algorithm, parts), parts))
          .isEqualTo("verified");
    }
    String whole = checksum(algorithm, three);
    assertThat(answer(algorithm, "", whole, three)).isEqualTo("verified");
    assertThat(answer(algorithm, "FULL_OBJECT", whole, three.reversed())).isEqualTo("BadDigest");
    assertThat(answer(algorithm, "", whole, three.subList(1, 3))).isEqualTo("BadDigest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CRC32", "CRC32C", "MD5", "SHA1", "SHA256", "SHA512"})
  void compositeChecksumMayEndWithTheNumberOfParts(String algorithm) {
    String right =
        checksum(algorithm, three.stream().map(each -> digest(algorithm, List.of(each))).toList());

    assertThat(answer(algorithm, "", right, three)).isEqualTo("verified");
    assertThat(answer(algorithm, "COMPOSITE", right + "-3", three)).isEqualTo("verified");
    assertThat(answer(algorithm, "COMPOSITE", right + "-2", three)).isEqualTo("BadDigest");
    assertThat(answer(algorithm, "COMPOSITE", right, three.reversed())).isEqualTo("BadDigest");
  }

  @Test
  void listedChecksumOfAPartIsComparedWithTheKeptOneWithoutARead() {
    var kept = List.of(new StoredBytes(1, Map.of("crc32", "AAAAAQ=="), _ -> fail("a read")));
    var header = Map.of("x-amz-checksum-crc32", "AAAAAQ==");

    assertThat(answer(claims(header, List.of(Map.of("ChecksumCRC32", "AAAAAQ=="))), kept))
        .isEqualTo("verified");
    assertThat(answer(claims(Map.of(), List.of(Map.of("ChecksumCRC32", "AAAAAg=="))), kept))
        .isEqualTo("InvalidPart");
    assertThat(answer(claims(Map.of(), List.of(Map.of("ChecksumCRC32", ""))), kept))
        .isEqualTo("nothing stated");
  }

  @Test
  void unknownAlgorithmIsRefused() {
    List<StoredBytes> one = stored(three.subList(0, 1));

    assertThat(answer(claims(Map.of("x-amz-checksum-other", "AA=="), List.of(Map.of())), one))
        .isEqualTo("NotImplemented");
    assertThat(answer(claims(Map.of(), List.of(Map.of("ChecksumOTHER", "AA=="))), one))
        .isEqualTo("NotImplemented");
  }

  @Test
  void sizeIsTheSumOfTheParts() {
    List<Map<String, String>> two = List.of(Map.of(), Map.of());
    List<StoredBytes> sizes =
        Stream.of(5L << 30, 1L)
            .map(each -> new StoredBytes(each, Map.of(), _ -> fail("a read")))
            .toList();

    assertThat(answer(claims(Map.of(SIZE, "5368709121"), two), sizes)).isEqualTo("verified");
    assertThat(answer(claims(Map.of(SIZE, "0"), two), sizes)).isEqualTo("InvalidRequest");
    assertThatThrownBy(() -> claims(Map.of(SIZE, "-1"), two))
        .hasMessage("x-amz-mp-object-size must be a number but is [-1]");
  }
}
