package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.ETags;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The body of an authenticated request, checked against every length, hash and signature that the
 * client has sent. The checks end with the last byte, so callers commit only afterwards. Not
 * thread-safe.
 */
final class VerifiedBody {

  private static final String SIGNED_CHUNKS = "STREAMING-AWS4-HMAC-SHA256-PAYLOAD";
  private static final Set<String> STREAMED =
      Set.of(SIGNED_CHUNKS, SIGNED_CHUNKS + "-TRAILER", "STREAMING-UNSIGNED-PAYLOAD-TRAILER");
  private static final Pattern SHA_256 = Pattern.compile("[0-9a-fA-F]{64}");
  private static final String EMPTY_SHA_256 = Signing.sha256("");
  private static final String EMPTY_MD5 = "1B2M2Y8AsgTpgAmY7PhCfg==";
  private static final int MAX_XML_BYTES = 4 << 20;

  private final S3Request request;
  private final Optional<SignatureV4> signature;
  private final Supplier<byte[]> source;
  private final String payloadHash;
  private final Map<String, String> checksums = new TreeMap<>();
  private long length;

  /** Creates the body from a source that returns its next bytes, and none at its end. */
  VerifiedBody(S3Request request, Optional<SignatureV4> signature, Supplier<byte[]> source) {
    this.request = request;
    this.signature = signature;
    this.source = source;
    // A signature of version 2 does not need the hash, but its request may state one.
    String stated = request.header("x-amz-content-sha256");
    this.payloadHash =
        signature
            .map(SignatureV4::payloadHash)
            .orElse(SHA_256.matcher(stated).matches() ? stated : SignatureV4.UNSIGNED);
  }

  /**
   * Reads a document.
   *
   * @param ownChecksums false if {@code x-amz-checksum-} headers describe an object instead
   */
  byte[] readXml(boolean ownChecksums) {
    var bytes = new ByteArrayOutputStream();
    transfer(bytes::write, MAX_XML_BYTES, ownChecksums);
    byte[] all = bytes.toByteArray();
    checkMd5(HexFormat.of().formatHex(ETags.digest("MD5").digest(all)));
    return all;
  }

  /** Tests whether the client has announced a body of more than this size. */
  boolean isDeclaredLargerThan(long bytes) {
    return request.length("content-length") > bytes;
  }

  /** Tests whether the signed hash or Content-MD5 shows that the client means an empty body. */
  boolean hasDigestOfNoBytes() {
    return payloadHash.equalsIgnoreCase(EMPTY_SHA_256)
        || request.header("content-md5").equals(EMPTY_MD5);
  }

  /** Refuses content, and a checksum of any, in a request that would drop it. */
  void requireEmpty() {
    var refusal =
        new S3Exception(
            400, "UnexpectedContent", "this request must have no body; nothing was changed");
    if (STREAMED.contains(payloadHash) && request.length("content-length") != 0) {
      transfer(
          (_, _, _) -> {
            throw refusal;
          },
          Long.MAX_VALUE,
          false);
    } else {
      long declared = request.length("content-length");
      if (declared > 0 || (declared < 0 && source.get().length > 0)) {
        throw refusal;
      }
    }
    if (SHA_256.matcher(payloadHash).matches()) {
      checkPayloadHash(BodyDigest.named("sha256"));
    }
    checkMd5(HexFormat.of().formatHex(ETags.digest("MD5").digest()));
    for (StatedChecksum each : StatedChecksum.allOf(request)) {
      if (!each.value().isEmpty() && !each.isOfNoBytes()) {
        throw new S3Exception(
            400,
            "InvalidRequest",
            "this request has no body that could match %s; leave it out".formatted(each.name()));
      }
    }
  }

  /** Passes the content of an object to a sink; the caller has its MD5 for {@link #checkMd5}. */
  void transfer(BodyDigest.Sink sink, long maxBytes) {
    transfer(sink, maxBytes, true);
  }

  private void transfer(BodyDigest.Sink sink, long maxBytes, boolean ownChecksums) {
    boolean streamed = STREAMED.contains(payloadHash);
    Optional<BodyDigest> sha256 = digestOfPayload(streamed);
    long declared = request.length(streamed ? "x-amz-decoded-content-length" : "content-length");
    checkSize(declared, maxBytes);
    List<StatedChecksum> stated = ownChecksums ? StatedChecksum.allOf(request) : List.of();
    Map<String, BodyDigest> digests = digestsOf(stated);
    List<BodyDigest> all = Stream.concat(sha256.stream(), digests.values().stream()).toList();
    BodyDigest.Sink counting =
        (bytes, offset, count) -> {
          length += count;
          checkSize(length, maxBytes);
          all.forEach(each -> each.sink().update(bytes, offset, count));
          sink.update(bytes, offset, count);
        };
    Map<String, String> trailer = Map.of();
    if (streamed) {
      var signed = signature.filter(_ -> payloadHash.startsWith(SIGNED_CHUNKS));
      trailer = new AwsChunkedDecoder(source, signed).decode(counting);
    } else {
      for (byte[] next = source.get(); next.length > 0; next = source.get()) {
        counting.update(next, 0, next.length);
      }
    }
    if (declared >= 0 && declared != length) {
      throw S3Exception.incomplete(
          "the body has %s bytes instead of %s".formatted(length, declared));
    }
    sha256.ifPresent(this::checkPayloadHash);
    digests.forEach((algorithm, digest) -> checksums.put(algorithm, digest.toBase64()));
    checkChecksums(stated, trailer);
  }

  private Optional<BodyDigest> digestOfPayload(boolean streamed) {
    if (!streamed && request.header("content-encoding").contains("aws-chunked")) {
      throw S3Exception.invalid(
          "aws-chunked needs an x-amz-content-sha256 that begins with STREAMING-");
    } else if (SHA_256.matcher(payloadHash).matches()) {
      return Optional.of(BodyDigest.named("sha256"));
    } else if (!streamed && !payloadHash.equals(SignatureV4.UNSIGNED)) {
      throw S3Exception.notImplemented("x-amz-content-sha256: " + payloadHash);
    }
    return Optional.empty();
  }

  private static void checkSize(long bytes, long maxBytes) {
    if (bytes > maxBytes) {
      throw new S3Exception(
          400,
          "EntityTooLarge",
          "the body has more than %s bytes, the limit of this request; send it in parts"
              .formatted(maxBytes));
    }
  }

  /** Returns a digest for each algorithm that is stated, or announced for the trailer. */
  private Map<String, BodyDigest> digestsOf(List<StatedChecksum> stated) {
    String trailer = request.header("x-amz-trailer").toLowerCase(Locale.ROOT);
    return Stream.concat(
            stated.stream().map(StatedChecksum::algorithm),
            Stream.of(trailer.split(",", -1))
                .flatMap(name -> StatedChecksum.algorithmOf(name.strip()).stream()))
        .distinct()
        .collect(Collectors.toMap(algorithm -> algorithm, BodyDigest::named));
  }

  private void checkPayloadHash(BodyDigest digest) {
    if (!Arrays.equals(digest.result().get(), HexFormat.of().parseHex(payloadHash))) {
      throw new S3Exception(
          400,
          "XAmzContentSHA256Mismatch",
          "the body does not match x-amz-content-sha256; nothing was stored");
    }
  }

  private void checkChecksums(List<StatedChecksum> ofHead, Map<String, String> trailer) {
    var stated = new ArrayList<>(ofHead);
    trailer.forEach((name, value) ->
        stated.add(
            StatedChecksum.algorithmOf(name)
                .filter(checksums::containsKey)
                .map(algorithm -> new StatedChecksum(algorithm, value))
                .orElseThrow(() ->
                    new S3Exception(
                        400,
                        "MalformedTrailerError",
                        "the trailer has %s, but may have only the checksums that x-amz-trailer names; nothing was stored"
                            .formatted(S3Exception.shown(name))))));
    checksums.forEach((algorithm, found) -> {
      Set<String> values =
          stated.stream()
              .filter(each -> each.algorithm().equals(algorithm))
              .map(StatedChecksum::value)
              .collect(Collectors.toSet());
      if (!values.equals(Set.of(found))) {
        throw badDigest(StatedChecksum.PREFIX + algorithm);
      }
    });
  }

  /** Compares the MD5 of the content, in hexadecimal digits, with the header, if there is one. */
  void checkMd5(String found) {
    String given = request.header("content-md5");
    if (!given.isEmpty()
        && !given.equals(Base64.getEncoder().encodeToString(HexFormat.of().parseHex(found)))) {
      throw badDigest("Content-MD5");
    }
  }

  private static S3Exception badDigest(String header) {
    return new S3Exception(
        400, "BadDigest", "the body does not match %s; nothing was stored".formatted(header));
  }

  /** Returns the checksums that were verified, by their algorithms. */
  Map<String, String> checksums() {
    return checksums;
  }
}
