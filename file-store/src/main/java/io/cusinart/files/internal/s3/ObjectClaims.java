package io.cusinart.files.internal.s3;

import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The size and the checksums that a request to complete an upload states for the object and its
 * parts. Immutable.
 *
 * <p>The store does not keep the upload's type of checksum, so either type may match.
 */
final class ObjectClaims {

  private static final String SIZE = "x-amz-mp-object-size";
  private static final String FIELD = "Checksum";
  private static final Map<String, CrcPolynomial> CRCS =
      Map.of(
          "crc32", CrcPolynomial.CRC32,
          "crc32c", CrcPolynomial.CRC32C,
          "crc64nvme", CrcPolynomial.CRC64NVME);

  private final long size;
  private final List<StatedChecksum> ofObject;
  private final List<List<StatedChecksum>> ofParts;

  /** Reads the claims of a request with this document. */
  ObjectClaims(S3Request request, XmlRequest document) {
    if (!checksumsIn(document.fields()).isEmpty()) {
      throw XmlRequest.malformed("the checksum of the whole object must be a header");
    }
    this.size = request.length(SIZE);
    this.ofObject =
        StatedChecksum.allOf(request).stream().filter(each -> !each.value().isEmpty()).toList();
    this.ofParts = document.items().stream().map(ObjectClaims::checksumsIn).toList();
  }

  private static List<StatedChecksum> checksumsIn(Map<String, String> fields) {
    return fields.entrySet().stream()
        .filter(each -> each.getKey().startsWith(FIELD) && !each.getValue().isBlank())
        .flatMap(each ->
            StatedChecksum.algorithmOf(
                StatedChecksum.PREFIX
                    + each.getKey().substring(FIELD.length()).toLowerCase(Locale.ROOT))
                .map(algorithm -> new StatedChecksum(algorithm, each.getValue().strip()))
                .stream())
        .toList();
  }

  /** Tests whether the request states nothing that must be verified. */
  boolean isEmpty() {
    return size < 0 && ofObject.isEmpty() && ofParts.stream().allMatch(List::isEmpty);
  }

  /**
   * Verifies the claims against the listed parts.
   *
   * @throws S3Exception if one is wrong
   */
  void verify(List<StoredBytes> parts) {
    verifySize(parts);
    for (int i = 0; i < parts.size(); i++) {
      for (StatedChecksum each : ofParts.get(i)) {
        if (!each.value().equals(parts.get(i).checksum(each.algorithm()))) {
          throw refusal(
              "InvalidPart",
              "the %s of element %s in the list of parts is [%s], which does not match its bytes"
                  .formatted(each.algorithm(), i + 1, S3Exception.shown(each.value())));
        }
      }
    }
    for (StatedChecksum each : ofObject) {
      verifyChecksum(
          each, parts.stream().map(part -> part.checksum(each.algorithm())).toList(), parts);
    }
  }

  /**
   * Verifies the claims for the object that an earlier request has completed. Its parts are gone,
   * so a composite checksum is compared with those that the request lists.
   *
   * @throws S3Exception if one is wrong
   */
  void verifyRepeated(StoredBytes object) {
    verifySize(List.of(object));
    for (StatedChecksum each : ofObject) {
      List<String> listed =
          ofParts.stream()
              .flatMap(List::stream)
              .filter(ofPart -> ofPart.algorithm().equals(each.algorithm()))
              .map(StatedChecksum::value)
              .toList();
      verifyChecksum(each, listed, List.of(object));
    }
  }

  private void verifySize(List<StoredBytes> pieces) {
    long total = pieces.stream().mapToLong(StoredBytes::size).sum();
    if (size >= 0 && size != total) {
      throw refusal(
          "InvalidRequest", "%s is %s, but the parts have %s bytes".formatted(SIZE, size, total));
    }
  }

  private static void verifyChecksum(
      StatedChecksum stated, List<String> checksumsOfParts, List<StoredBytes> pieces) {
    String composite = compositeOf(stated.algorithm(), checksumsOfParts);
    List<String> forms = List.of(composite, composite + "-" + checksumsOfParts.size());
    if ((checksumsOfParts.isEmpty() || !forms.contains(stated.value()))
        && !stated.value().equals(checksumOfAll(stated.algorithm(), pieces))) {
      throw refusal(
          "BadDigest",
          "%s is [%s], which does not match the parts"
              .formatted(stated.name(), S3Exception.shown(stated.value())));
    }
  }

  private static String compositeOf(String algorithm, List<String> checksums) {
    BodyDigest digest = BodyDigest.named(algorithm);
    checksums.stream()
        .map(ObjectClaims::decode)
        .forEach(each -> digest.sink().update(each, 0, each.length));
    return digest.toBase64();
  }

  /** A CRC follows from those of the pieces, whereas a hash needs their bytes. */
  private static String checksumOfAll(String algorithm, List<StoredBytes> pieces) {
    CrcPolynomial polynomial = CRCS.get(algorithm);
    if (polynomial == null) {
      BodyDigest digest = BodyDigest.named(algorithm);
      pieces.forEach(each -> each.readInto(digest.sink()));
      return digest.toBase64();
    }
    long crc = 0;
    for (StoredBytes each : pieces) {
      long ofPiece = new BigInteger(1, decode(each.checksum(algorithm))).longValue();
      crc = polynomial.combine(crc, ofPiece, each.size());
    }
    return Base64.getEncoder()
        .encodeToString(BodyDigest.toBytes(crc, polynomial.bits() / Byte.SIZE));
  }

  private static byte[] decode(String checksum) {
    try {
      return Base64.getDecoder().decode(checksum);
    } catch (IllegalArgumentException _) {
      throw refusal(
          "InvalidPart",
          "the checksum of a part must be in Base64 but is [%s]"
              .formatted(S3Exception.shown(checksum)));
    }
  }

  private static S3Exception refusal(String code, String fault) {
    return new S3Exception(
        400, code, fault + "; nothing was changed, so correct the request or abort the upload");
  }
}
