package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.transport.security.Role;
import io.cusinart.http.HttpCaller;
import io.cusinart.http.RequestBodies;
import io.cusinart.http.internal.ClientExchange;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Serves the JSON routes over HTTP. Used on the event loop of its port only. */
final class HttpCalls implements Handler<HttpServerRequest> {

  /** Enough for the largest request in base64. */
  private static final int MAX_BODY_BYTES = 8 << 20;

  /** A request for a host name that is not this server's. */
  private static final class MisdirectedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    MisdirectedException(String host) {
      super(
          "the log is not served under the name [%s]; use its address, or add the name to clients.allowed-hosts"
              .formatted(HealthIssue.oneLine(host, 100)));
    }
  }

  private final LogConnection connection;
  private final AccessList access;
  private final PageBudget budget;
  private final HostCheck hosts;
  private final RequestBodies bodies;
  private final Consumer<LogFailure> onFailure;

  HttpCalls(
      Vertx vertx,
      LogConnection connection,
      AccessList access,
      PageBudget budget,
      HostCheck hosts,
      Consumer<LogFailure> onFailure) {
    this.connection = connection;
    this.access = access;
    this.budget = budget;
    this.hosts = hosts;
    this.bodies = new RequestBodies(vertx, MAX_BODY_BYTES);
    this.onFailure = onFailure;
  }

  /** Refuses a certificate without the role {@code submit}, which every request needs. */
  static void requireRole(HttpConnection client) {
    try {
      var _ = HttpCaller.nameOf(client, Role.SUBMIT);
    } catch (RuntimeFailure refused) {
      throw Code.PERMISSION_DENIED.failure("%s", refused.getMessage());
    }
  }

  @Override
  public void handle(HttpServerRequest request) {
    ClientExchange exchange = ClientExchange.of(request);
    PageBudget pages = budget.of(exchange.lease());
    var _ =
        bodies
            .read(request)
            .toCompletionStage()
            .thenCompose(body -> route(exchange, body, pages))
            .whenCompleteAsync(
                (json, failed) -> {
                  if (failed == null) {
                    moveWarningToHeader(json, request);
                    reply(exchange, 200, json);
                  } else {
                    refuse(exchange, PeerClient.causeOf(failed));
                  }
                  pages.release();
                },
                exchange::execute);
  }

  private CompletionStage<ObjectNode> route(
      ClientExchange exchange, byte[] body, PageBudget pages) {
    HttpServerRequest request = exchange.request();
    requireRole(request.connection());
    JsonRoutes.Call call = callOf(request, body, exchange::execute);
    return hosts
        .allows(request)
        .thenCompose(allowed -> {
          if (!allowed) {
            throw new MisdirectedException(HostCheck.hostOf(request));
          }
          return pages.withRetry(() -> new JsonRoutes(connection, pages).handle(call));
        });
  }

  /** A warning names ignored parameters. In the body it could confuse strict clients. */
  private static void moveWarningToHeader(ObjectNode json, HttpServerRequest request) {
    JsonNode warning = json.remove("warning");
    if (warning != null) {
      request.response().putHeader("Warning", "299 - \"" + warning.asText() + "\"");
    }
  }

  private JsonRoutes.Call callOf(HttpServerRequest request, byte[] body, Executor loop) {
    // A web page may post to any port of its visitor's machine, or with the visitor's certificate.
    if (request.headers().contains(HttpHeaders.ORIGIN)) {
      throw Code.PERMISSION_DENIED.failure(
          "requests of web pages are refused; leave out the header Origin");
    }
    try {
      var parameters = new HashMap<String, String>();
      request
          .params()
          .forEach(each ->
              parameters.merge(
                  each.getKey(), each.getValue(), (a, b) -> a.equals(b) ? a : a + "," + b));
      List<String> path =
          Stream.of(String.valueOf(request.path()).split("/", -1))
              .filter(each -> !each.isEmpty())
              .map(each -> URLDecoder.decode(each, UTF_8))
              .toList();
      return new JsonRoutes.Call(
          request.method().name(),
          path,
          parameters,
          body,
          access.callerOf(request.connection()),
          loop);
    } catch (IllegalArgumentException malformed) {
      throw Code.INVALID_ARGUMENT.failure("the URL is malformed: %s", malformed.getMessage());
    }
  }

  private void refuse(ClientExchange exchange, Throwable cause) {
    int status;
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof RequestBodies.Refused refused) {
      status = refused.status();
    } else if (cause instanceof MisdirectedException) {
      status = 421;
    } else {
      LogFailure failure = LogFailure.of(cause);
      onFailure.accept(failure);
      status = failure.code().http;
      message = failure.getMessage();
    }
    if (status == Code.UNIMPLEMENTED.http) {
      exchange.request().response().putHeader("Allow", message.replaceFirst(".*; use ", ""));
    } else if (status == Code.UNAVAILABLE.http) {
      exchange.request().response().putHeader("Retry-After", "1");
    }
    reply(exchange, status, JsonReplies.object().put("error", message));
  }

  private static void reply(ClientExchange exchange, int status, ObjectNode json) {
    exchange
        .request()
        .response()
        .setStatusCode(status)
        .putHeader("Content-Type", "application/json")
        .putHeader("X-Content-Type-Options", "nosniff");
    exchange.end(Buffer.buffer(json + "\n"));
  }
}
