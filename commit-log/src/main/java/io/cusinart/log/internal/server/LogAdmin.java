package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.core.services.Admin;
import io.cusinart.log.internal.machine.LogFailure;
import java.util.HashMap;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the JSON routes to {@code cusinart log} at the node's port, where roles apply instead of
 * the ACL. The verb is the HTTP method; the JSON has {@code path}, {@code parameters} and {@code
 * body}. Thread-safe.
 */
record LogAdmin(JsonRoutes routes) implements Admin.Handler {

  @Override
  public boolean changes(String verb) {
    return !verb.equals("get");
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    return CompletableFuture.completedStage(command)
        .thenCompose(_ -> routes.handle(callOf(command)))
        .handle((reply, failed) -> {
          if (failed != null) {
            throw LogFailure.of(failed).toRuntimeFailure();
          }
          return reply.toString();
        });
  }

  private static JsonRoutes.Call callOf(Admin.Command command) {
    JsonNode request = JsonRequest.parse(command.json().getBytes(UTF_8)).fields();
    var parameters = new HashMap<String, String>();
    request.path("parameters").forEachEntry((name, value) -> parameters.put(name, value.asText()));
    return new JsonRoutes.Call(
        command.verb().toUpperCase(Locale.ROOT),
        request.path("path").valueStream().map(JsonNode::asText).toList(),
        parameters,
        request.path("body").toString().getBytes(UTF_8),
        AccessList.Caller.TRUSTED,
        Thread::startVirtualThread);
  }
}
