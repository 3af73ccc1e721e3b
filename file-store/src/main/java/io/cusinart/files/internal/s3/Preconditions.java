package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.WriteCondition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The conditional headers of RFC 9110, section 13. */
final class Preconditions {

  private Preconditions() {}

  static String quote(String etag) {
    return '"' + etag + '"';
  }

  static String unquote(String etag) {
    return etag.strip().replaceAll("^(?:W/)?\"|\"$", "");
  }

  private static List<String> etagsOf(String header) {
    return header.isEmpty()
        ? List.of()
        : Stream.of(header.split(",", -1)).map(Preconditions::unquote).toList();
  }

  private static boolean matches(String header, ObjectEntry entry) {
    List<String> etags = etagsOf(header);
    return etags.contains("*") || etags.contains(entry.etag());
  }

  /** Returns whether the object is newer than a date; empty if the date is absent or malformed. */
  private static Optional<Boolean> isNewer(ObjectEntry entry, String header) {
    return HttpDates.parse(header)
        .map(date -> entry.modifiedMillis() / 1_000 > date.getEpochSecond());
  }

  /**
   * Checks the conditions of a read, and returns false if the client has the object already.
   *
   * @param prefix the beginning of the headers' names, for the source of a copy
   */
  static boolean checkRead(S3Request request, String prefix, ObjectEntry entry) {
    String match = request.header(prefix + "if-match");
    if (match.isEmpty()
        ? isNewer(entry, request.header(prefix + "if-unmodified-since")).orElse(false)
        : !matches(match, entry)) {
      throw S3Exception.preconditionFailed();
    }
    String noneMatch = request.header(prefix + "if-none-match");
    return noneMatch.isEmpty()
        ? isNewer(entry, request.header(prefix + "if-modified-since")).orElse(true)
        : !matches(noneMatch, entry);
  }

  /** Returns whether a range applies, or {@code If-Range} asks for the whole object instead. */
  static boolean allowsRange(S3Request request, ObjectEntry entry) {
    String given = request.header("if-range");
    return given.isEmpty()
        || given.equals(quote(entry.etag()))
        || given.equals(HttpDates.forHeader(entry.modifiedMillis()));
  }

  /** Returns the condition that the directory checks when it applies a write. */
  static WriteCondition ofWrite(S3Request request) {
    String noneMatch = request.header("if-none-match");
    if (!noneMatch.isEmpty() && !unquote(noneMatch).equals("*")) {
      throw S3Exception.notImplemented("a write with another If-None-Match than *");
    }
    if (!request.header("if-unmodified-since").isEmpty()) {
      throw S3Exception.notImplemented("a write with If-Unmodified-Since");
    }
    return new WriteCondition(etagsOf(request.header("if-match")), noneMatch.isEmpty() ? -1 : 0);
  }
}
