package io.cusinart.files.internal.s3;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The size and the checksums that a request to complete an upload states for the whole object.
 * Immutable.
 *
 * <p>The store keeps no checksums of parts, so it computes the object's from those that the request
 * lists. Nor does it keep the upload's type of checksum, so either type may match.
 */
final class ObjectClaims {

  private static final String SIZE = "x-amz-mp-object-size";
  private static final Map<String, CrcPolynomial> CRCS =
      Map.of(
          "CRC32", CrcPolynomial.CRC32,
          "CRC32C", CrcPolynomial.CRC32C,
          "CRC64NVME", CrcPolynomial.CRC64NVME);
  private static final List<String> HASHES = List.of("MD5", "SHA1", "SHA256", "SHA512");

  private final S3Request request;
  private final List<Map<String, String>> parts;
  private final long size;

  /** The algorithms whose checksum is stated, and follows from those of the parts. */
  private final List<String> algorithms;

  /** Reads the claims of a request whose elements {@code Part} have these fields. */
  ObjectClaims(S3Request request, List<Map<String, String>> parts) {
    this.request = request;
    this.parts = parts;
    this.size = request.length(SIZE);
    boolean ofAllBytes = request.header(VerifiedBody.CHECKSUM + "type").equals("FULL_OBJECT");
    this.algorithms =
        Stream.concat(CRCS.keySet().stream(), ofAllBytes ? Stream.empty() : HASHES.stream())
            // Not in the query: SDKs presign URLs with the checksum of an empty body.
            .filter(each -> request.sentHeaders().contains(headerOf(each)))
            .filter(each -> !request.header(headerOf(each)).isEmpty())
            .filter(each -> parts.stream().noneMatch(part -> checksumOf(part, each).isEmpty()))
            .sorted()
            .toList();
  }

  private static String headerOf(String algorithm) {
    return VerifiedBody.CHECKSUM + algorithm.toLowerCase(Locale.ROOT);
  }

  private static String checksumOf(Map<String, String> part, String algorithm) {
    return part.getOrDefault("Checksum" + algorithm, "").strip();
  }

  /** Tests whether there is anything to verify. */
  boolean isVerifiable() {
    return size >= 0 || !algorithms.isEmpty();
  }

  /**
   * Verifies the claims against the listed parts, which have these sizes.
   *
   * @throws S3Exception if one is wrong
   */
  void verify(List<Long> sizes) {
    long total = sizes.stream().mapToLong(Long::longValue).sum();
    if (size >= 0 && size != total) {
      throw refusal(
          "InvalidRequest", "%s is %s, but the parts have %s bytes".formatted(SIZE, size, total));
    }
    for (String each : algorithms) {
      String claimed = request.header(headerOf(each));
      if (!validChecksums(each, sizes).contains(claimed)) {
        throw refusal(
            "BadDigest",
            "%s is [%s], which does not match the checksums of the parts"
                .formatted(headerOf(each), S3Exception.shown(claimed)));
      }
    }
  }

  private static S3Exception refusal(String code, String fault) {
    return new S3Exception(
        400, code, fault + "; the upload stays open, so correct the request or abort the upload");
  }

  /** Returns the checksum of the parts' checksums, also with their count, and that of all bytes. */
  private List<String> validChecksums(String algorithm, List<Long> sizes) {
    List<byte[]> ofParts = parts.stream().map(part -> decode(part, algorithm)).toList();
    BodyDigest digest = BodyDigest.named(algorithm.toLowerCase(Locale.ROOT));
    ofParts.forEach(each -> digest.sink().update(each, 0, each.length));
    String composite = encode(digest.result().get());
    var valid = new ArrayList<>(List.of(composite, composite + "-" + parts.size()));
    CrcPolynomial polynomial = CRCS.get(algorithm);
    if (polynomial != null) {
      long crc = 0;
      for (int i = 0; i < ofParts.size(); i++) {
        crc = polynomial.combine(crc, new BigInteger(1, ofParts.get(i)).longValue(), sizes.get(i));
      }
      valid.add(encode(BodyDigest.toBytes(crc, polynomial.bits() / Byte.SIZE)));
    } else if (ofParts.size() == 1) {
      valid.add(encode(ofParts.getFirst()));
    }
    return valid;
  }

  private static String encode(byte[] checksum) {
    return Base64.getEncoder().encodeToString(checksum);
  }

  private static byte[] decode(Map<String, String> part, String algorithm) {
    String text = checksumOf(part, algorithm);
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException _) {
      throw refusal(
          "InvalidPart",
          "the Checksum%s of a part must be in Base64 but is [%s]"
              .formatted(algorithm, S3Exception.shown(text)));
    }
  }
}
