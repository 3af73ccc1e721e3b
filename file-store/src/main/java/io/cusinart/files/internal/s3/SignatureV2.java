package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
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

  /**
   * The signature of a request.
   *
   * @param date the line of the signed text that has the date or the time of expiry
   */
  private record Claim(String accessKey, String date, String signature) {

    static Claim of(S3Request request) {
      String header = request.header("authorization");
      if (header.isEmpty()) {
        String expires = request.parameter("Expires");
        if (!expires.matches("[0-9]{1,18}")) {
          throw S3Exception.denied("Expires must be a number of seconds since 1970");
        }
        return new Claim(
            request.parameter("AWSAccessKeyId"), expires, request.parameter("Signature"));
      }
      String[] parts = header.substring(PREFIX.length()).split(":", 2);
      if (parts.length < 2) {
        throw Signing.malformed("the header Authorization must be AWS KEY:SIGNATURE");
      }
      boolean amzDate = request.headers().containsKey("x-amz-date");
      return new Claim(parts[0], amzDate ? "" : request.header("date"), parts[1]);
    }
  }

  /** Tests whether a request is signed with this version. */
  static boolean isUsedBy(S3Request request) {
    String header = request.header("authorization");
    return header.isEmpty()
        ? request.has("AWSAccessKeyId") && !request.has("X-Amz-Algorithm")
        : header.startsWith(PREFIX);
  }

  /**
   * Returns a request in virtual-hosted style if this version has signed it so, and otherwise
   * unchanged. The signature covers the bucket but not the host, so it alone must decide.
   */
  static S3Request addressAsSigned(S3Request request, UnaryOperator<String> secrets) {
    if (!isUsedBy(request)) {
      return request;
    }
    return VirtualHosts.possibleBuckets(request.hostName()).stream()
        .map(request::inBucket)
        .filter(each -> matches(each, Claim.of(each), secrets))
        .findFirst()
        .orElse(request);
  }

  /** Verifies the signature in the header {@code Authorization}, or else that in the query. */
  static void verify(S3Request request, UnaryOperator<String> secrets, Instant now) {
    Claim claim = Claim.of(request);
    if (!matches(request, claim, secrets)) {
      throw Signing.mismatch();
    }
    if (!request.header("authorization").isEmpty()) {
      Signing.checkSkew(
          HttpDates.parse(request.headers().getOrDefault("x-amz-date", claim.date()))
              .orElseThrow(() -> S3Exception.denied("the request has no valid date")),
          now);
    } else if (now.getEpochSecond() > Long.parseLong(claim.date())) {
      throw Signing.expired();
    }
  }

  private static boolean matches(S3Request request, Claim claim, UnaryOperator<String> secrets) {
    String secret = secrets.apply(claim.accessKey());
    String date = claim.date();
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
    for (String path : resourcesOf(request)) {
      for (String query : queriesOf(request)) {
        byte[] expected = Signing.hmac("HmacSHA1", secret.getBytes(UTF_8), head + path + query);
        if (Signing.matches(Base64.getEncoder().encodeToString(expected), claim.signature())) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the queries that may be signed. Botocore 1.29 puts the query that names the operation
   * before the subresources, as in {@code ?uploads?uploads}.
   */
  private static List<String> queriesOf(S3Request request) {
    String subresources = subresources(request);
    var queries = new ArrayList<>(List.of(subresources));
    request
        .query()
        .forEach((name, value) -> {
          if (name.equals("list-type")) {
            queries.add("?list-type=" + value + subresources);
          } else if (value.isEmpty() && SUBRESOURCES.contains(name)) {
            queries.add("?" + name + subresources);
          }
        });
    return queries;
  }

  /** Returns the paths that may be signed: clients sign a bucket with or without a final slash. */
  private static List<String> resourcesOf(S3Request request) {
    if (request.virtualHosted()) {
      String bucket = "/" + UriCoding.encode(request.bucket());
      return request.key().isEmpty()
          ? List.of(bucket + "/", bucket)
          : List.of(bucket + request.path());
    }
    boolean bareBucket = request.key().isEmpty() && !request.path().endsWith("/");
    return bareBucket ? List.of(request.path(), request.path() + "/") : List.of(request.path());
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
