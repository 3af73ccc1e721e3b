package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.core.services.PeerClient;
import io.cusinart.http.RequestBodies;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Serves the JSON routes over HTTP. Used on the event loop of its port only. */
final class HttpCalls implements Handler<HttpServerRequest> {

  /** Enough for the largest request in base64. */
  private static final int MAX_BODY_BYTES = 8 << 20;

  private final JsonRoutes routes;
  private final AccessList access;
  private final RequestBodies bodies;
  private final Consumer<LogFailure> onFailure;

  HttpCalls(Vertx vertx, JsonRoutes routes, AccessList access, Consumer<LogFailure> onFailure) {
    this.routes = routes;
    this.access = access;
    this.bodies = new RequestBodies(vertx, MAX_BODY_BYTES);
    this.onFailure = onFailure;
  }

  @Override
  public void handle(HttpServerRequest request) {
    Context context = requireNonNull(Vertx.currentContext());
    Executor loop = task -> context.runOnContext(_ -> task.run());
    var _ =
        bodies
            .read(request)
            .toCompletionStage()
            .thenCompose(body -> routes.handle(callOf(request, body, loop)))
            .whenCompleteAsync(
                (json, failed) -> {
                  if (failed == null) {
                    reply(request, 200, json);
                  } else {
                    refuse(request, PeerClient.causeOf(failed));
                  }
                },
                loop);
  }

  private JsonRoutes.Call callOf(HttpServerRequest request, byte[] body, Executor loop) {
    // A web page may post to any port of its visitor's machine, or with the visitor's certificate.
    if (request.headers().contains(HttpHeaders.ORIGIN)) {
      throw Code.PERMISSION_DENIED.failure(
          "requests of web pages are refused; leave out the header Origin");
    }
    try {
      var parameters = new HashMap<String, String>();
      request.params().forEach(each -> parameters.put(each.getKey(), each.getValue()));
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

  private void refuse(HttpServerRequest request, Throwable cause) {
    if (cause instanceof RequestBodies.Refused refused) {
      reply(request, refused.status(), JsonReplies.object().put("error", refused.getMessage()));
      return;
    }
    LogFailure failure = LogFailure.of(cause);
    onFailure.accept(failure);
    if (failure.code() == Code.UNIMPLEMENTED) {
      request.response().putHeader("Allow", failure.getMessage().replaceFirst(".*; use ", ""));
    } else if (failure.code() == Code.UNAVAILABLE) {
      request.response().putHeader("Retry-After", "1");
    }
    reply(request, failure.code().http, JsonReplies.object().put("error", failure.getMessage()));
  }

  private static void reply(HttpServerRequest request, int status, ObjectNode json) {
    if (!request.response().closed()) {
      var _ =
          request
              .response()
              .setStatusCode(status)
              .putHeader("Content-Type", "application/json")
              .putHeader("X-Content-Type-Options", "nosniff")
              .end(json + "\n");
    }
  }
}
