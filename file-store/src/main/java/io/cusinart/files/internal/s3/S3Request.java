package io.cusinart.files.internal.s3;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The head of a request. The path is never normalized: all behind the bucket is the key. Immutable.
 *
 * @param path as it was sent
 * @param bucket empty for the service itself
 * @param key empty for a bucket
 * @param headers by names in lower case, with the {@code x-amz-} parameters of a presigned URL;
 *     values have one character for each byte
 * @param sentHeaders the names of those that were sent as headers
 * @param virtualHosted whether the host names the bucket, so that the whole path is the key
 */
record S3Request(
    String method,
    String path,
    String bucket,
    String key,
    SortedMap<String, String> query,
    SortedMap<String, String> headers,
    Set<String> sentHeaders,
    boolean virtualHosted) {

  private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9!#$%&'*+.^_`|~-]+");

  /** Parses a request as path style. Its repeated headers are joined by commas. */
  static S3Request parse(String method, String path, String rawQuery, Map<String, String> sent) {
    if (!path.startsWith("/")) {
      throw invalidPath();
    }
    String[] names = path.substring(1).split("/", 2);
    SortedMap<String, String> query = parseQuery(rawQuery);
    var headers = new TreeMap<>(sent);
    query.forEach((given, value) -> {
      String name = given.toLowerCase(Locale.ROOT);
      if (isHeaderInQuery(name)) {
        if (!HEADER_NAME.matcher(name).matches()) {
          throw S3Exception.invalid("[%s] cannot be a header".formatted(S3Exception.shown(name)));
        }
        headers.putIfAbsent(name, UriCoding.toHeaderValue(name, value));
      }
    });
    String key = names.length > 1 ? UriCoding.decode(names[1]) : "";
    String bucket = UriCoding.decode(names[0]);
    return new S3Request(
        method, path, bucket, key, query, headers, Set.copyOf(sent.keySet()), false);
  }

  static S3Exception invalidPath() {
    return new S3Exception(400, "InvalidURI", "the path must be /BUCKET/KEY");
  }

  /** Returns this request in virtual-hosted style. */
  S3Request inBucket(String name) {
    String whole = UriCoding.decode(path.substring(1));
    return new S3Request(method, path, name, whole, query, headers, sentHeaders, true);
  }

  /** Returns the host in lower case, without the port and without a final dot. */
  String hostName() {
    String host = header("host").toLowerCase(Locale.ROOT);
    int colon = host.lastIndexOf(':');
    String name = colon < 0 || host.endsWith("]") ? host : host.substring(0, colon);
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  /** Tests if a parameter, in lower case, stands for a header. */
  static boolean isHeaderInQuery(String name) {
    return name.startsWith("x-amz-") || name.equals("content-type") || name.equals("content-md5");
  }

  static SortedMap<String, String> parseQuery(String raw) {
    var query = new TreeMap<String, String>();
    for (String pair : raw.replace("+", "%20").split("&", -1)) {
      String[] parts = pair.split("=", 2);
      String value = parts.length > 1 ? UriCoding.decode(parts[1]) : "";
      if (!pair.isEmpty() && query.put(UriCoding.decode(parts[0]), value) != null) {
        throw S3Exception.invalid(
            "the parameter %s is given twice".formatted(S3Exception.shown(parts[0])));
      }
    }
    return query;
  }

  /** Returns a header; empty if it is absent. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /** Returns a header that is a number of bytes; -1 if it is absent. */
  long length(String name) {
    String text = header(name);
    if (!text.matches("[0-9]{0,18}")) {
      throw S3Exception.invalid(
          "%s must be a number but is [%s]".formatted(name, S3Exception.shown(text)));
    }
    return text.isEmpty() ? -1 : Long.parseLong(text);
  }

  /** Returns a parameter; empty if it is absent. */
  String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  /** Tests whether the client waits for {@code 100 Continue} before it sends the body. */
  boolean expectsContinue() {
    return header("expect").equalsIgnoreCase("100-continue");
  }

  boolean has(String parameter) {
    return query.containsKey(parameter);
  }

  /** Returns a parameter that is a number from 0. */
  int number(String name, int absent) {
    if (!has(name)) {
      return absent;
    }
    if (!parameter(name).matches("[0-9]{1,18}")) {
      throw S3Exception.invalid(
          "%s must be a number from 0 but is [%s]"
              .formatted(name, S3Exception.shown(parameter(name))));
    }
    return Math.clamp(Long.parseLong(parameter(name)), 0, Integer.MAX_VALUE);
  }
}
