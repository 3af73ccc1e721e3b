package io.cusinart.dashboard.internal;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.transport.security.Role;
import io.cusinart.http.HttpCaller;
import io.cusinart.http.internal.AllowedHosts;
import io.cusinart.http.internal.ClientExchange;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Pattern;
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

  private static final Pattern JOB_ID = Pattern.compile("[0-9a-f]{8}");

  /** The reply to {@code /api/overview}. */
  record Update(@JsonUnwrapped Overview overview, FailureLog.View failures) {}

  private final Assets assets = new Assets();
  private final Semaphore replies = new Semaphore(MAX_CONCURRENT_REPLIES);
  private final AllowedHosts hosts;
  private final SecretPath secret;
  private final ClusterState state;
  private final TaskLookup lookup;
  private final JobLookup jobs;
  private final ClusterPoller poller;

  DashboardRoutes(
      AllowedHosts hosts,
      SecretPath secret,
      ClusterState state,
      TaskLookup lookup,
      JobLookup jobs,
      ClusterPoller poller) {
    this.hosts = hosts;
    this.secret = secret;
    this.state = state;
    this.lookup = lookup;
    this.jobs = jobs;
    this.poller = poller;
  }

  @Override
  public void handle(HttpServerRequest request) {
    ClientExchange exchange = ClientExchange.of(request);
    exchange.discardInput();
    HostAndPort authority = request.authority();
    String host = authority == null ? "" : authority.host();
    Optional<String> missingRole = findMissingRole(request, Role.OBSERVE);
    Optional<String> path = secret.remove(Objects.requireNonNullElse(request.path(), ""));
    if (!hosts.contains(host)) {
      refuse(
          exchange,
          421,
          "the dashboard is not served under the name [%s]; use its own address, or add the name to dashboard.allowed-hosts"
              .formatted(HealthIssue.oneLine(host, 100)));
    } else if (missingRole.isPresent()) {
      refuse(exchange, 403, missingRole.get());
    } else if (path.isEmpty()) {
      refuse(exchange, 403, "the address lacks the secret; use the one that the start has printed");
    } else if (isCrossOrigin(request, String.valueOf(authority))) {
      refuse(exchange, 403, "pages of other sites may not read the dashboard");
    } else if (!request.method().equals(HttpMethod.GET)
        && !request.method().equals(HttpMethod.HEAD)) {
      request.response().putHeader("Allow", "GET, HEAD");
      refuse(exchange, 405, "the dashboard is read-only; use GET");
    } else {
      try {
        route(exchange, path.get());
      } catch (IllegalArgumentException malformed) {
        refuse(exchange, 400, String.valueOf(malformed.getMessage()));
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

  private void route(ClientExchange exchange, String path) {
    HttpServerRequest request = exchange.request();
    boolean mayDebug = findMissingRole(request, Role.DEBUG).isEmpty();
    switch (path) {
      case "/api/overview" -> {
        String cursor = request.getParam("cursor", "");
        String seen = request.getParam("failures", "");
        replyWithJson(exchange, () -> new Update(state.overview(cursor), failures(seen, mayDebug)));
      }
      case "/api/task" -> {
        TaskId task = TaskId.parse(request.getParam("id", "").strip());
        replyWhenPolled(exchange, () -> lookup.describe(task, mayDebug));
      }
      case "/api/job" -> {
        String job = parseJobId(request.getParam("id", ""));
        replyWhenPolled(exchange, () -> jobs.describe(job, mayDebug));
      }
      case "/api/failures" -> {
        String job = parseJobId(request.getParam("job", ""));
        replyWhenPolled(exchange, () -> jobs.listFailures(job, mayDebug));
      }
      case "/api/trace" -> replyWithJson(exchange, this::trace);
      default ->
          assets
              .find(path)
              .ifPresentOrElse(
                  asset -> send(exchange, 200, asset.contentType(), asset.content()),
                  () -> refuse(exchange, 404, "there is no such page; the dashboard is at /"));
    }
  }

  private static String parseJobId(String text) {
    if (!JOB_ID.matcher(text).matches()) {
      throw new IllegalArgumentException("a job id looks like 1f2e3d4c but is [" + text + "]");
    }
    return text;
  }

  private FailureLog.View failures(String seen, boolean mayDebug) {
    return state.failures().view(seen, state.workersExcept(List.of()), mayDebug);
  }

  /** Blocks, because nothing has been polled unless a page is open. */
  private ChromeTrace trace() {
    poller.refresh();
    return ChromeTrace.of(state.timeline(), state.incompleteWorkers());
  }

  /** Replies when the workers are known, which they are not at the first request of a page. */
  private void replyWhenPolled(ClientExchange exchange, Supplier<Object> reply) {
    replyWithJson(
        exchange,
        () -> {
          poller.awaitFirstReplies();
          return reply.get();
        });
  }

  /** Computes a reply on a virtual thread. */
  private void replyWithJson(ClientExchange exchange, Supplier<Object> reply) {
    poller.keepAwake();
    if (!replies.tryAcquire()) {
      refuse(
          exchange,
          503,
          "the dashboard is answering %s requests, the limit; try again"
              .formatted(MAX_CONCURRENT_REPLIES));
      return;
    }
    Thread.startVirtualThread(() -> {
      try {
        send(exchange, 200, "application/json", Buffer.buffer(CommandJson.write(reply.get())));
      } catch (RuntimeException failed) {
        LOG.warn("The dashboard could not answer a request", failed);
        refuse(exchange, 500, "the dashboard has failed; see its log");
      } finally {
        replies.release();
      }
    });
  }

  private static void refuse(ClientExchange exchange, int status, String why) {
    String line = HealthIssue.oneLine(why, MAX_MESSAGE_CHARS) + "\n";
    send(exchange, status, "text/plain; charset=utf-8", Buffer.buffer(line));
  }

  private static void send(ClientExchange exchange, int status, String type, Buffer body) {
    exchange.execute(() -> {
      exchange
          .request()
          .response()
          .setStatusCode(status)
          .putHeader("Content-Type", type)
          .putHeader("Content-Security-Policy", POLICY)
          .putHeader("X-Content-Type-Options", "nosniff")
          .putHeader("Cross-Origin-Resource-Policy", "same-origin")
          .putHeader("Referrer-Policy", "no-referrer")
          .putHeader("Cache-Control", "no-store");
      exchange.endOrRefuse(body);
    });
  }
}
