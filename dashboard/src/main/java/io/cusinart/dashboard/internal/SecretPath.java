package io.cusinart.dashboard.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.Optional;
import java.util.UUID;

/**
 * The path below which the dashboard is served. A random one keeps out other accounts where they
 * cannot be checked; a cookie would also reach their servers on this host. Immutable.
 *
 * @param prefix empty, or a slash and the secret
 */
record SecretPath(String prefix) {
  static final SecretPath NONE = new SecretPath("");

  static SecretPath random() {
    return new SecretPath("/" + UUID.randomUUID());
  }

  /** Returns the rest of a request's path; empty if it does not begin with the secret. */
  Optional<String> remove(String path) {
    String start = path.substring(0, Math.min(path.length(), prefix.length()));
    return MessageDigest.isEqual(prefix.getBytes(UTF_8), start.getBytes(UTF_8))
        ? Optional.of(path.substring(prefix.length()))
        : Optional.empty();
  }
}
