package io.cusinart.files.internal.s3;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The value of a header, parameter or trailer {@code x-amz-checksum-ALGORITHM}. Immutable.
 *
 * @param algorithm in lower case
 */
record StatedChecksum(String algorithm, String value) {

  static final String PREFIX = "x-amz-checksum-";
  private static final Set<String> NOT_ALGORITHMS = Set.of("algorithm", "mode", "type");

  /** Returns the algorithm of a field whose name is in lower case; empty if it is no checksum. */
  static Optional<String> algorithmOf(String name) {
    return Optional.of(name)
        .filter(each -> each.startsWith(PREFIX))
        .map(each -> each.substring(PREFIX.length()))
        .filter(each -> !NOT_ALGORITHMS.contains(each));
  }

  /**
   * Returns the checksums in the headers and the query. That of no bytes does not count in a query,
   * where SDKs put it when they presign a URL for any content.
   *
   * @throws S3Exception if the query names an unknown algorithm
   */
  static List<StatedChecksum> allOf(S3Request request) {
    var all = new ArrayList<StatedChecksum>();
    for (String name : request.sentHeaders()) {
      algorithmOf(name).ifPresent(each -> all.add(new StatedChecksum(each, request.header(name))));
    }
    request
        .query()
        .forEach((name, value) ->
            algorithmOf(name.toLowerCase(Locale.ROOT))
                .map(each -> new StatedChecksum(each, value))
                .filter(each -> !each.isOfNoBytes())
                .ifPresent(all::add));
    return all;
  }

  String name() {
    return PREFIX + algorithm;
  }

  boolean isOfNoBytes() {
    return value.equals(BodyDigest.named(algorithm).toBase64());
  }
}
