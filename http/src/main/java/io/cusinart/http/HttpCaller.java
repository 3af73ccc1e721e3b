package io.cusinart.http;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import io.vertx.core.http.HttpConnection;
import java.util.Optional;

/** Identifies the client of a connection by its certificate. Stateless. */
public final class HttpCaller {

  private HttpCaller() {}

  /**
   * Returns the name in the client's certificate; empty on a port without TLS.
   *
   * @throws RuntimeFailure.Invalid if the certificate lacks the role
   */
  public static Optional<String> nameOf(HttpConnection connection, Role role) {
    if (!connection.isSsl()) {
      return Optional.empty();
    }
    PeerIdentity client;
    try {
      client = PeerIdentity.of(connection.sslSession());
    } catch (IllegalArgumentException anonymous) {
      throw new RuntimeFailure.Invalid(String.valueOf(anonymous.getMessage()));
    }
    if (!client.may(role)) {
      throw new RuntimeFailure.Invalid(
          "the certificate of %s lacks the role %s; get one with `cusinart ca issue`"
              .formatted(client.described(), role.word()));
    }
    return Optional.of(client.name().value());
  }
}
