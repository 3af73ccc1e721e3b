package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.cusinart.core.services.Admin;
import io.cusinart.log.internal.machine.LogFailure;
import java.util.HashMap;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the JSON routes to {@code cusinart log} at the node's port, where roles apply instead of
 * the ACL. The verb is the HTTP method; the JSON has {@code path}, {@code parameters} and {@code
 * body}. A body that is too large for one command is sent before it, with the verb "stage".
 * Thread-safe.
 */
record LogAdmin(JsonRoutes routes, StagedBodies staged) implements Admin.Handler {

  LogAdmin(JsonRoutes routes) {
    this(routes, new StagedBodies());
  }

  @Override
  public boolean changes(String verb) {
    return !verb.equals("get");
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    return CompletableFuture.completedStage(command)
        .thenCompose(_ -> route(command))
        .handle((reply, failed) -> {
          if (failed != null) {
            throw LogFailure.of(failed).toRuntimeFailure();
          }
          return reply.toString();
        });
  }

  private CompletionStage<ObjectNode> route(Admin.Command command) {
    JsonRequest request = JsonRequest.parse(command.json().getBytes(UTF_8));
    String id = request.text("staged");
    if (command.verb().equals("stage")) {
      staged.add(id, request.bytes("part").orElse(ByteString.EMPTY));
      return CompletableFuture.completedStage(JsonReplies.object());
    }
    byte[] body =
        id.isEmpty()
            ? request.fields().path("body").toString().getBytes(UTF_8)
            : staged.take(id, request.number("length").orElse(0L));
    return routes.handle(callOf(command, request.fields(), body));
  }

  private static JsonRoutes.Call callOf(Admin.Command command, JsonNode request, byte[] body) {
    var parameters = new HashMap<String, String>();
    request.path("parameters").forEachEntry((name, value) -> parameters.put(name, value.asText()));
    return new JsonRoutes.Call(
        command.verb().toUpperCase(Locale.ROOT),
        request.path("path").valueStream().map(JsonNode::asText).toList(),
        parameters,
        body,
        AccessList.Caller.TRUSTED,
        Thread::startVirtualThread);
  }
}
