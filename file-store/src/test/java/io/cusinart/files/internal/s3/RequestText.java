package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A request that no SDK would build, written as {@code METHOD TARGET}, lines of {@code name:value},
 * an empty line and the body. Immutable.
 */
record RequestText(
    String method, String path, String query, SortedMap<String, String> headers, String body) {

  private static final Pattern FIRST_LINE = Pattern.compile("([A-Z]+) (/[!->@-~]*+)\\??([!-~]*)");
  private static final Pattern HEADER = Pattern.compile("([a-z0-9-]+):([ -~]*)");
  private static final int MAX_HEAD_CHARS = 4_000;

  /** Parses a request, and refuses what HTTP itself could not carry. */
  static RequestText parse(String text) {
    String[] parts = text.split("\n\n", 2);
    String[] lines = parts[0].split("\n", -1);
    Matcher first = FIRST_LINE.matcher(lines[0]);
    if (!first.matches() || parts[0].length() > MAX_HEAD_CHARS) {
      throw S3Exception.invalid("not a request");
    }
    var headers = new TreeMap<String, String>();
    for (int i = 1; i < lines.length; i++) {
      Matcher header = HEADER.matcher(lines[i]);
      if (!header.matches()) {
        throw S3Exception.invalid("not a header");
      }
      headers.put(header.group(1), header.group(2).strip());
    }
    return new RequestText(
        first.group(1), first.group(2), first.group(3), headers, parts.length > 1 ? parts[1] : "");
  }

  /** Returns the request with a signature of version 4. */
  RequestText signed(String accessKey, String secret) {
    return signed(accessKey, secret, SignatureV4.UNSIGNED);
  }

  RequestText signed(String accessKey, String secret, String payloadHash) {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    String scope = time.substring(0, 8) + "/test/s3/aws4_request";
    var all = new TreeMap<>(headers);
    all.putIfAbsent("host", "127.0.0.1");
    all.put("x-amz-date", time);
    all.put("x-amz-content-sha256", payloadHash);
    String names = String.join(";", all.keySet());
    var canonical = new StringBuilder(method + "\n" + path + "\n");
    canonical.append(
        S3Request.parseQuery(query).entrySet().stream()
            .map(each -> UriCoding.encode(each.getKey()) + "=" + UriCoding.encode(each.getValue()))
            .collect(Collectors.joining("&", "", "\n")));
    all.forEach((name, value) -> canonical.append(name + ":" + value + "\n"));
    String hash = Signing.sha256(canonical + "\n" + names + "\n" + payloadHash);
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String each : scope.split("/", -1)) {
      key = Signing.hmac("HmacSHA256", key, each);
    }
    String signedText = String.join("\n", SignatureV4.ALGORITHM, time, scope, hash);
    String signature = HexFormat.of().formatHex(Signing.hmac("HmacSHA256", key, signedText));
    all.put(
        "authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(SignatureV4.ALGORITHM, accessKey, scope, names, signature));
    return new RequestText(method, path, query, all, body);
  }

  /** Returns the request in HTTP/1.1. */
  String toHttp() {
    var all = new TreeMap<>(headers);
    all.put("connection", "close");
    if (!all.containsKey("transfer-encoding")) {
      all.putIfAbsent("content-length", String.valueOf(body.length()));
    }
    var text = new StringBuilder(method + " " + path + "?" + query + " HTTP/1.1\r\n");
    all.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
    return text + "\r\n" + body;
  }
}
