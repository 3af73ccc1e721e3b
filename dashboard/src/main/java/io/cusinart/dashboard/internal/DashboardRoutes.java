package io.cusinart.dashboard.internal;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.debug.CommandJson;
import io.cusinart.core.security.Role;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.http.HttpCaller;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and answers the requests of browsers. Called on the event loop. No route has an effect.
 */
final class DashboardRoutes implements Handler<HttpServerRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(DashboardRoutes.class);
  private static final int MAX_CONCURRENT_REPLIES = 32;
  private static final int MAX_MESSAGE_CHARS = 400;
  private static final String POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private final Assets assets = new Assets();
  private final Semaphore replies = new Semaphore(MAX_CONCURRENT_REPLIES);
  private final AllowedHosts hosts;
  private final ClusterState state;
  private final TaskLookup lookup;
  private final Runnable onDataRequest;

  DashboardRoutes(
      AllowedHosts hosts, ClusterState state, TaskLookup lookup, Runnable onDataRequest) {
    this.hosts = hosts;
    this.state = state;
    this.lookup = lookup;
    this.onDataRequest = onDataRequest;
  }

  @Override
  public void handle(HttpServerRequest request) {
    HostAndPort authority = request.authority();
    String host = authority == null ? "" : authority.host();
    Optional<String> missingRole = findMissingRole(request, Role.OBSERVE);
    if (!hosts.contains(host)) {
      refuse(
          request,
          421,
          "the dashboard is not served under the name [%s]; use its own address, or add the name to dashboard.allowed-hosts"
              .formatted(HealthIssue.oneLine(host, 100)));
    } else if (missingRole.isPresent()) {
      refuse(request, 403, missingRole.get());
    } else if (isCrossOrigin(request, String.valueOf(authority))) {
      refuse(request, 403, "pages of other sites may not read the dashboard");
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      request.response().putHeader("Allow", "GET, HEAD");
      refuse(request, 405, "the dashboard is read-only; use GET");
    } else {
      try {
        route(request);
      } catch (IllegalArgumentException malformed) {
        refuse(request, 400, String.valueOf(malformed.getMessage()));
      }
    }
  }

  private static Optional<String> findMissingRole(HttpServerRequest request, Role role) {
    try {
      var _ = HttpCaller.nameOf(request.connection(), role);
      return Optional.empty();
    } catch (RuntimeFailure.Invalid refused) {
      return Optional.of(String.valueOf(refused.getMessage()));
    }
  }

  private static boolean isCrossOrigin(HttpServerRequest request, String authority) {
    String origin = request.getHeader("Origin");
    return origin != null && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(authority);
  }

  private void route(HttpServerRequest request) {
    String path = Objects.requireNonNullElse(request.path(), "");
    switch (path) {
      case "/api/overview" -> {
        String cursor = request.getParam("cursor", "");
        replyWithJson(request, () -> state.overview(cursor));
      }
      case "/api/task" -> {
        TaskId task = TaskId.parse(request.getParam("id", "").strip());
        boolean mayDebug = findMissingRole(request, Role.DEBUG).isEmpty();
        replyWithJson(request, () -> lookup.describe(task, mayDebug));
      }
      default ->
          assets
              .find(path)
              .ifPresentOrElse(
                  asset -> send(request, 200, asset.contentType(), asset.content()),
                  () -> refuse(request, 404, "there is no such page; the dashboard is at /"));
    }
  }

  /** Computes a reply on a virtual thread. */
  private void replyWithJson(HttpServerRequest request, Supplier<Object> reply) {
    onDataRequest.run();
    if (!replies.tryAcquire()) {
      refuse(
          request,
          503,
          "the dashboard is answering %s requests, the limit; try again"
              .formatted(MAX_CONCURRENT_REPLIES));
      return;
    }
    Thread.startVirtualThread(() -> {
      try {
        send(request, 200, "application/json", Buffer.buffer(CommandJson.write(reply.get())));
      } catch (RuntimeException failed) {
        LOG.warn("The dashboard could not answer a request", failed);
        refuse(request, 500, "the dashboard has failed; see its log");
      } finally {
        replies.release();
      }
    });
  }

  private static void refuse(HttpServerRequest request, int status, String why) {
    String line = HealthIssue.oneLine(why, MAX_MESSAGE_CHARS) + "\n";
    send(request, status, "text/plain; charset=utf-8", Buffer.buffer(line));
  }

  private static void send(HttpServerRequest request, int status, String type, Buffer body) {
    var _ =
        request
            .response()
            .setStatusCode(status)
            .putHeader("Content-Type", type)
            .putHeader("Content-Security-Policy", POLICY)
            .putHeader("X-Content-Type-Options", "nosniff")
            .putHeader("Cross-Origin-Resource-Policy", "same-origin")
            .putHeader("Cache-Control", "no-store")
            .end(body);
  }
}
