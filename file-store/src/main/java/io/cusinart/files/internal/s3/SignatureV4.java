package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A verified AWS Signature Version 4, from which the signatures of a streamed body are chained. The
 * region is whatever the client has signed. Not thread-safe.
 */
final class SignatureV4 {

  static final String ALGORITHM = "AWS4-HMAC-SHA256";
  static final String UNSIGNED = "UNSIGNED-PAYLOAD";

  private static final String HMAC = "HmacSHA256";
  private static final String CONTENT_HASH = "x-amz-content-sha256";
  private static final String EMPTY_HASH = Signing.sha256("");
  private static final Pattern CREDENTIAL =
      Pattern.compile("([^/]+)/([0-9]{8}/[^/]*/s3/aws4_request)");
  private static final Pattern SPACES = Pattern.compile("[ \\t]+");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int MAX_EXPIRES_SECONDS = 7 * 24 * 3_600;

  private final byte[] key;
  private final String timeAndScope;
  private final String payloadHash;
  private String previous;

  private SignatureV4(byte[] key, String timeAndScope, String payloadHash, String signature) {
    this.key = key;
    this.timeAndScope = timeAndScope;
    this.payloadHash = payloadHash;
    this.previous = signature;
  }

  /** Verifies the signature in the header {@code Authorization}, or else that in the query. */
  static SignatureV4 verify(S3Request request, UnaryOperator<String> secrets, Instant now) {
    boolean presigned = request.header("authorization").isEmpty();
    Map<String, String> fields = presigned ? fieldsOfQuery(request) : fieldsOfHeader(request);
    Matcher credential = CREDENTIAL.matcher(fields.getOrDefault("Credential", ""));
    Instant signedAt = timeOf(request);
    String time = TIME.format(signedAt);
    if (!credential.matches() || !credential.group(2).regionMatches(0, time, 0, 8)) {
      throw Signing.malformed(
          "the credential must be KEY/DATE/REGION/s3/aws4_request, with the request's date");
    }
    byte[] key = ("AWS4" + secrets.apply(credential.group(1))).getBytes(UTF_8);
    for (String part : credential.group(2).split("/", -1)) {
      key = Signing.hmac(HMAC, key, part);
    }
    String hash = request.headers().getOrDefault(CONTENT_HASH, presigned ? UNSIGNED : EMPTY_HASH);
    String given = fields.getOrDefault("Signature", "");
    var signature = new SignatureV4(key, time + "\n" + credential.group(2), hash, given);
    String signedHeaders = fields.getOrDefault("SignedHeaders", "");
    String rest =
        canonicalQuery(request) + "\n" + canonicalHeaders(request, signedHeaders) + "\n" + hash;
    // Clients sign the path as they send it, except some that encode it differently.
    if (!signature.covers(request.method(), request.path(), rest)
        && !signature.covers(
            request.method(), UriCoding.encodePath(UriCoding.decode(request.path())), rest)) {
      throw Signing.mismatch();
    }
    if (presigned) {
      checkExpiry(request, signedAt, now);
    } else {
      Signing.checkSkew(signedAt, now);
    }
    return signature;
  }

  private boolean covers(String method, String path, String rest) {
    String canonical = method + "\n" + path + "\n" + rest;
    return Signing.matches(sign(ALGORITHM, Signing.sha256(canonical)), previous);
  }

  private static Map<String, String> fieldsOfQuery(S3Request request) {
    if (!request.parameter("X-Amz-Algorithm").equals(ALGORITHM)) {
      throw Signing.malformed("X-Amz-Algorithm must be " + ALGORITHM);
    }
    return Stream.of("Credential", "SignedHeaders", "Signature")
        .collect(Collectors.toMap(name -> name, name -> request.parameter("X-Amz-" + name)));
  }

  private static Map<String, String> fieldsOfHeader(S3Request request) {
    var fields = new HashMap<String, String>();
    for (String each :
        request.header("authorization").substring(ALGORITHM.length()).split(",", -1)) {
      String[] parts = each.strip().split("=", 2);
      fields.put(parts[0], parts.length > 1 ? parts[1] : "");
    }
    return fields;
  }

  private static Instant timeOf(S3Request request) {
    try {
      return request.headers().containsKey("x-amz-date")
          ? TIME.parse(request.header("x-amz-date"), Instant::from)
          : HttpDates.parse(request.header("date"))
              .orElseThrow(() -> S3Exception.denied("the request has no x-amz-date"));
    } catch (DateTimeParseException _) {
      throw S3Exception.denied("x-amz-date must have the form 20300131T235959Z");
    }
  }

  private static void checkExpiry(S3Request request, Instant signedAt, Instant now) {
    int seconds = request.number("X-Amz-Expires", -1);
    if (seconds < 0 || seconds > MAX_EXPIRES_SECONDS) {
      throw new S3Exception(
          400,
          "AuthorizationQueryParametersError",
          "X-Amz-Expires must be at most %s seconds".formatted(MAX_EXPIRES_SECONDS));
    }
    if (now.isBefore(signedAt)) {
      Signing.checkSkew(signedAt, now);
    } else if (now.isAfter(signedAt.plusSeconds(seconds))) {
      throw Signing.expired();
    }
  }

  private static String canonicalQuery(S3Request request) {
    var encoded = new TreeMap<String, String>();
    request
        .query()
        .forEach((name, value) -> encoded.put(UriCoding.encode(name), UriCoding.encode(value)));
    encoded.remove("X-Amz-Signature");
    return encoded.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining("&"));
  }

  /** An unsigned {@code x-amz-} header could turn a presigned upload into a copy of any object. */
  private static String canonicalHeaders(S3Request request, String signedHeaders) {
    List<String> signed = List.of(signedHeaders.split(";", -1));
    for (String name : request.sentHeaders()) {
      boolean required =
          name.equals("host") || (name.startsWith("x-amz-") && !name.equals(CONTENT_HASH));
      if (required && !signed.contains(name)) {
        throw S3Exception.denied("the header %s must be signed".formatted(S3Exception.shown(name)));
      }
    }
    var text = new StringBuilder();
    for (String name : signed) {
      String value = SPACES.matcher(request.header(name)).replaceAll(" ");
      text.append(name).append(':').append(value).append('\n');
    }
    return text.append('\n').append(signedHeaders).toString();
  }

  private String sign(String algorithm, String content) {
    String text = algorithm + "\n" + timeAndScope + "\n" + content;
    return HexFormat.of().formatHex(Signing.hmac(HMAC, key, text));
  }

  /** Returns the hash of the body as the client has signed it, or a word that stands for it. */
  String payloadHash() {
    return payloadHash;
  }

  /** Verifies the next chunk of a streamed body, given the SHA-256 of its bytes. */
  void verifyChunk(byte[] hash, String signature) {
    String content = previous + "\n" + EMPTY_HASH + "\n" + HexFormat.of().formatHex(hash);
    advance(sign(ALGORITHM + "-PAYLOAD", content), signature);
  }

  /** Verifies the trailer, given as lines of {@code name:value}. */
  void verifyTrailer(String lines, String signature) {
    advance(sign(ALGORITHM + "-TRAILER", previous + "\n" + Signing.sha256(lines)), signature);
  }

  private void advance(String expected, String given) {
    if (!Signing.matches(expected, given)) {
      throw Signing.mismatch();
    }
    previous = given;
  }
}
