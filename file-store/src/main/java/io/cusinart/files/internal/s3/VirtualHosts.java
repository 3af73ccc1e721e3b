package io.cusinart.files.internal.s3;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether the bucket of a request is in its path or in its host name. Immutable.
 *
 * <p>The name {@code a.example.org} may be the store itself or its bucket {@code a}, and a request
 * does not say which. So a host names a bucket only below a configured domain, or below {@code
 * localhost}, where every name resolves without any setup. There the bucket must also exist, since
 * a name such as {@code files.localhost} may be meant as the store.
 *
 * @param domains the store's own host names, in lower case
 * @param exists tests whether a bucket exists; may block
 */
record VirtualHosts(List<String> domains, Predicate<String> exists) {

  private static final List<String> LOCAL_DOMAINS = List.of("s3.localhost", "localhost");
  private static final int MAX_BUCKET_CHARS = 63;

  /** Returns the request with the bucket and the key that its sender means. */
  S3Request resolve(S3Request request) {
    String host = request.hostName();
    if (domains.contains(host)) {
      return request;
    }
    Optional<String> configured = findBucket(host, domains);
    if (configured.isPresent()) {
      return request.inBucket(configured.get());
    }
    return findBucket(host, LOCAL_DOMAINS)
        .filter(_ -> !LOCAL_DOMAINS.contains(host))
        .filter(bucket -> lacksBucket(request) || exists.test(bucket))
        .map(request::inBucket)
        .orElse(request);
  }

  /** Returns the part of a host name before the longest of these domains that it ends with. */
  private static Optional<String> findBucket(String host, List<String> domains) {
    return domains.stream()
        .filter(each -> host.endsWith("." + each))
        .map(each -> host.substring(0, host.length() - each.length() - 1))
        .min(Comparator.comparingInt(String::length))
        .filter(each -> !each.isEmpty());
  }

  /** Tests whether a request needs a bucket, and its path has none. */
  private static boolean lacksBucket(S3Request request) {
    return request.bucket().isEmpty() && !S3Router.listsBuckets(request);
  }

  /** Returns the leading parts of a host name that could be a bucket; none for an IP address. */
  static List<String> possibleBuckets(String host) {
    var names = new ArrayList<String>();
    if (!host.isEmpty() && Character.isLetter(host.charAt(host.length() - 1))) {
      for (int dot = 1; dot < Math.min(host.length(), MAX_BUCKET_CHARS + 1); dot++) {
        if (host.charAt(dot) == '.') {
          names.add(host.substring(0, dot));
        }
      }
    }
    return names;
  }

  /** Adds advice to the error of a request in path style that may be meant as virtual-hosted. */
  S3Exception explain(S3Request request, S3Exception error) {
    String host = request.hostName();
    if (request.virtualHosted() || domains.contains(host) || LOCAL_DOMAINS.contains(host)) {
      return error;
    }
    Optional<String> advice =
        possibleBuckets(host).stream()
            .filter(each -> lacksBucket(request) || exists.test(each))
            .findFirst()
            .map(each ->
                "if the bucket is [%s], set the client to path style, or add [%s] to cusinart.files.domains"
                    .formatted(each, S3Exception.shown(host.substring(each.length() + 1))))
            .or(() ->
                findBucket(host, LOCAL_DOMAINS)
                    .map(each ->
                        "if the bucket is [%s], which does not exist, create that one"
                            .formatted(S3Exception.shown(each))));
    return advice
        .map(text -> new S3Exception(error.status, error.code, error.getMessage() + "; " + text))
        .orElse(error);
  }
}
