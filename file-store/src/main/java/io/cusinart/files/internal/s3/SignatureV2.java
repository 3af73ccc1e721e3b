package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Verifies AWS Signature Version 2, with which boto3 and s3cmd presign URLs. */
final class SignatureV2 {

  static final String PREFIX = "AWS ";

  /** The parameters that version 2 signs, besides those that begin with {@code response-}. */
  private static final Set<String> SUBRESOURCES =
      Set.of(
          "acl",
          "cors",
          "delete",
          "lifecycle",
          "location",
          "logging",
          "notification",
          "partNumber",
          "policy",
          "requestPayment",
          "restore",
          "tagging",
          "torrent",
          "uploadId",
          "uploads",
          "versionId",
          "versioning",
          "versions",
          "website");

  private SignatureV2() {}

  /** Verifies the signature in the header {@code Authorization}, or else that in the query. */
  static void verify(S3Request request, UnaryOperator<String> secrets, Instant now) {
    String header = request.header("authorization");
    if (header.isEmpty()) {
      String expires = request.parameter("Expires");
      if (!expires.matches("[0-9]{1,18}")) {
        throw S3Exception.denied("Expires must be a number of seconds since 1970");
      }
      String secret = secrets.apply(request.parameter("AWSAccessKeyId"));
      check(request, secret, expires, request.parameter("Signature"));
      if (now.getEpochSecond() > Long.parseLong(expires)) {
        throw Signing.expired();
      }
      return;
    }
    String[] parts = header.substring(PREFIX.length()).split(":", 2);
    if (parts.length < 2) {
      throw Signing.malformed("the header Authorization must be AWS KEY:SIGNATURE");
    }
    boolean amzDate = request.headers().containsKey("x-amz-date");
    check(request, secrets.apply(parts[0]), amzDate ? "" : request.header("date"), parts[1]);
    Signing.checkSkew(
        HttpDates.parse(request.header(amzDate ? "x-amz-date" : "date"))
            .orElseThrow(() -> S3Exception.denied("the request has no valid date")),
        now);
  }

  private static void check(S3Request request, String secret, String date, String given) {
    var head = new StringBuilder();
    Stream.of(request.method(), request.header("content-md5"), request.header("content-type"), date)
        .forEach(each -> head.append(each).append('\n'));
    request
        .headers()
        .forEach((name, value) -> {
          if (name.startsWith("x-amz-")) {
            head.append(name).append(':').append(value).append('\n');
          }
        });
    boolean bareBucket = request.key().isEmpty() && !request.path().endsWith("/");
    List<String> paths =
        bareBucket ? List.of(request.path(), request.path() + "/") : List.of(request.path());
    for (String path : paths) {
      byte[] expected =
          Signing.hmac("HmacSHA1", secret.getBytes(UTF_8), head + path + subresources(request));
      if (Signing.matches(Base64.getEncoder().encodeToString(expected), given)) {
        return;
      }
    }
    throw Signing.mismatch();
  }

  private static String subresources(S3Request request) {
    var text = new StringJoiner("&", "?", "").setEmptyValue("");
    request
        .query()
        .forEach((name, value) -> {
          if (SUBRESOURCES.contains(name) || name.startsWith("response-")) {
            text.add(value.isEmpty() ? name : name + "=" + UriCoding.toHeaderValue(name, value));
          }
        });
    return text.toString();
  }
}
