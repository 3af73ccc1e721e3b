package io.cusinart.files.internal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the checksums that follow from those of parts with the checksums of all bytes. */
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
    return new ObjectClaims(S3Request.parse("POST", "/b/k", "", headers), parts);
  }

  private static String answer(ObjectClaims claims, List<Long> sizes) {
    try {
      claims.verify(sizes);
      return claims.isVerifiable() ? "verified" : "unverified";
    } catch (S3Exception refused) {
      return refused.code;
    }
  }

  private static String answer(String algorithm, String type, String claimed, List<byte[]> parts) {
    var headers =
        Map.of("x-amz-checksum-" + algorithm.toLowerCase(Locale.ROOT), claimed, TYPE, type);
    List<Map<String, String>> listed =
        parts.stream()
            .map(each -> Map.of("Checksum" + algorithm, checksum(algorithm, List.of(each))))
            .toList();
    return answer(claims(headers, listed), parts.stream().map(each -> (long) each.length).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"CRC32", "CRC32C", "CRC64NVME"})
  void crcOfAllBytesFollowsFromAnyParts(String algorithm) {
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
  void hashOfAllBytesIsNotRefused() {
    List<byte[]> one = three.subList(0, 1);

    assertThat(answer("SHA256", "FULL_OBJECT", checksum("SHA256", three), three))
        .isEqualTo("unverified");
    assertThat(answer("SHA256", "", checksum("SHA256", one), one)).isEqualTo("verified");
  }

  @Test
  void checksumIsVerifiedOnlyIfItIsAHeaderAndEveryPartHasOne() {
    var header = Map.of("x-amz-checksum-crc32", "AAAAAA==");
    var part = Map.of("ChecksumCRC32", "AAAAAQ==");
    var presigned = S3Request.parse("POST", "/b/k", "x-amz-checksum-crc32=AAAAAA%3D%3D", Map.of());

    assertThat(claims(header, List.of(part)).isVerifiable()).isTrue();
    assertThat(claims(header, List.of(part, Map.of())).isVerifiable()).isFalse();
    assertThat(claims(header, List.of(Map.of("ChecksumCRC32", ""))).isVerifiable()).isFalse();
    assertThat(claims(Map.of("x-amz-checksum-crc32", ""), List.of(part)).isVerifiable()).isFalse();
    assertThat(new ObjectClaims(presigned, List.of(part)).isVerifiable()).isFalse();
    assertThat(answer(claims(header, List.of(Map.of("ChecksumCRC32", "?"))), List.of(1L)))
        .isEqualTo("InvalidPart");
  }

  @Test
  void sizeIsTheSumOfTheParts() {
    List<Map<String, String>> two = List.of(Map.of(), Map.of());
    List<Long> sizes = List.of(5L << 30, 1L);

    assertThat(answer(claims(Map.of(SIZE, "5368709121"), two), sizes)).isEqualTo("verified");
    assertThat(answer(claims(Map.of(SIZE, "0"), two), sizes)).isEqualTo("InvalidRequest");
    assertThatThrownBy(() -> claims(Map.of(SIZE, "-1"), two))
        .hasMessage("x-amz-mp-object-size must be a number but is [-1]");
  }
}
