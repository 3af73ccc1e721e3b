package io.cusinart.log.internal.server;

import io.cusinart.http.internal.AllowedHosts;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps web pages from reading the log through DNS rebinding. With TLS, the browser's check of the
 * certificate does that. Used on the event loop of its port only.
 */
final class HostCheck {

  private final AllowedHosts configured;

  /** The names of this machine. They are looked up only when they are needed, which may be slow. */
  private @Nullable CompletionStage<AllowedHosts> own;

  HostCheck(Stream<String> configured) {
    this.configured = new AllowedHosts(configured);
  }

  static String hostOf(HttpServerRequest request) {
    HostAndPort authority = request.authority();
    // A browser accepts characters in a name for which Vert.x finds no authority.
    String header = Objects.requireNonNullElse(request.getHeader("Host"), "");
    return authority == null ? header.replaceFirst(":[0-9]*$", "") : authority.host();
  }

  CompletionStage<Boolean> allows(HttpServerRequest request) {
    String host = hostOf(request);
    if (request.isSSL() || !AllowedHosts.isPublicName(host) || configured.contains(host)) {
      return CompletableFuture.completedStage(true);
    }
    if (own == null) {
      own = CompletableFuture.supplyAsync(HostCheck::lookUpOwnNames, Thread::startVirtualThread);
    }
    return own.thenApply(names -> names.contains(host));
  }

  private static AllowedHosts lookUpOwnNames() {
    try {
      InetAddress local = InetAddress.getLocalHost();
      return new AllowedHosts(Stream.of(local.getHostName(), local.getCanonicalHostName()));
    } catch (UnknownHostException _) {
      return new AllowedHosts(Stream.empty());
    }
  }
}
