package io.cusinart.log.internal.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The routes of the JSON interface, for HTTP and for the commands of operators. Thread-safe. */
final class JsonRoutes {

  private static final int DEFAULT_MAX = 1_000;

  /** Limits the memory of a page's JSON. */
  private static final int MAX_RECORDS = 10_000;

  private static final long MAX_WAIT_MILLIS = 60_000;

  /**
   * A request.
   *
   * @param path its parts between slashes, decoded
   * @param executor builds large replies
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Call(
      String method,
      List<String> path,
      Map<String, String> parameters,
      byte[] body,
      AccessList.Caller caller,
      Executor executor) {

    Optional<Long> number(String parameter) {
      return Optional.ofNullable(parameters.get(parameter))
          .filter(each -> !each.isEmpty())
          .map(each -> JsonRequest.numberOf(parameter, each));
    }

    /** Returns the method if it is one of these. */
    String among(String... methods) {
      if (!List.of(methods).contains(method)) {
        throw Code.UNIMPLEMENTED.failure(
            "%s is not allowed here; use %s",
            HealthIssue.oneLine(method, 20), String.join(", ", methods));
      }
      return method;
    }
  }

  private final LogConnection connection;
  private final LogClient client;
  private final PageBudget budget;

  JsonRoutes(LogConnection connection, PageBudget budget) {
    this.connection = connection;
    this.client = connection.client();
    this.budget = budget;
  }

  /** Answers a call. See {@link LogFailure#of} for the failures of the stage. */
  CompletionStage<ObjectNode> handle(Call call) {
    try {
      return route(call, call.path);
    } catch (LogFailure refused) {
      return CompletableFuture.failedStage(refused);
    }
  }

  private CompletionStage<ObjectNode> route(Call call, List<String> path) {
    if (path.isEmpty()) {
      return call.among("GET", "POST").equals("POST") ? produce(call, "") : consumeByBody(call);
    } else if (path.equals(List.of("servers"))) {
      var _ = call.among("GET");
      return connection.servers(call.parameters.getOrDefault("log", "")).thenApply(JsonReplies::of);
    } else if (path.equals(List.of("logs"))) {
      var _ = call.among("GET");
      return client
          .list()
          .thenApply(logs ->
              JsonReplies.of(logs.stream().filter(each -> call.caller.maySee(each.getName()))));
    } else if (path.getFirst().equals("logs")) {
      String log = LogClient.checkName("log", path.get(1));
      return path.size() == 2 ? onLog(call, log) : within(call, log, path.subList(2, path.size()));
    }
    return within(call, "", path);
  }

  /** Routes a path below a log, whose name is empty for the default one. */
  private CompletionStage<ObjectNode> within(Call call, String log, List<String> path) {
    if (path.equals(List.of("records"))) {
      return call.among("GET", "POST").equals("POST") ? produce(call, log) : readPage(call, log);
    } else if (path.size() == 2 && path.getFirst().equals("records")) {
      var _ = call.among("GET");
      return readOne(call, log, JsonRequest.numberOf("the offset", path.get(1)));
    } else if (path.size() == 2 && path.getFirst().equals("groups")) {
      return onGroup(call, log, path.get(1));
    }
    throw Code.NOT_FOUND.failure(
        "there is no route [/%s]; use /records, /logs or /servers",
        HealthIssue.oneLine(String.join("/", call.path), 100));
  }

  private static String require(Call call, AccessList.Action action, String log) {
    String name = LogClient.on(log).getLog();
    call.caller.require(action, name);
    return name;
  }

  private CompletionStage<ObjectNode> produce(Call call, String inPath) {
    JsonRequest request = JsonRequest.parse(call.body);
    String inBody = request.text("log");
    String log = require(call, AccessList.Action.PRODUCE, inPath.isEmpty() ? inBody : inPath);
    if (!inBody.isEmpty() && !inBody.equals(log)) {
      throw Code.INVALID_ARGUMENT.failure(
          "the path names the log [%s], but the body another; leave out the field log", log);
    }
    return client
        .execute(request.toAppend(log))
        .thenApply(result -> JsonReplies.object().put("offset", result.getOffset()));
  }

  private CompletionStage<ObjectNode> consumeByBody(Call call) {
    JsonRequest request = JsonRequest.parse(call.body);
    return readOne(call, request.text("log"), request.number("offset").orElse(0L));
  }

  private CompletionStage<ObjectNode> readOne(Call call, String log, long offset) {
    LogCursor cursor =
        client.cursor(require(call, AccessList.Action.CONSUME, log), OptionalLong.of(offset));
    return budget
        .read(bytes -> cursor.require(1, bytes))
        .thenApply(
            page -> JsonReplies.object().set("record", JsonReplies.of(page.records().getFirst())));
  }

  private CompletionStage<ObjectNode> readPage(Call call, String log) {
    String name = require(call, AccessList.Action.CONSUME, log);
    long max = call.number("max").orElse((long) DEFAULT_MAX);
    long wait = call.number("wait").orElse(0L);
    if (max == 0 || wait > MAX_WAIT_MILLIS) {
      throw Code.INVALID_ARGUMENT.failure(
          "max is %d and wait is %d; max must be at least 1, and wait at most %d ms",
          max, wait, MAX_WAIT_MILLIS);
    }
    LogCursor cursor =
        client.cursor(name, call.number("from").map(OptionalLong::of).orElse(OptionalLong.empty()));
    return budget
        .read(
            bytes -> cursor.next((int) Math.min(max, MAX_RECORDS), bytes, Duration.ofMillis(wait)))
        .thenApplyAsync(page -> JsonReplies.of(page, cursor.offset()), call.executor);
  }

  private CompletionStage<ObjectNode> onLog(Call call, String log) {
    String method = call.among("GET", "PUT", "DELETE");
    if (method.equals("GET")) {
      if (!call.caller.maySee(log)) {
        call.caller.require(AccessList.Action.CONSUME, log);
      }
      return client.describe(log).thenApply(JsonReplies::of);
    }
    call.caller.require(AccessList.Action.ADMIN, log);
    return (method.equals("PUT") ? client.configure(log, settingsOf(call)) : client.delete(log))
        .thenApply(JsonReplies::of);
  }

  private static Configure settingsOf(Call call) {
    Configure.Builder settings = Configure.newBuilder();
    if (call.body.length > 0) {
      // The other fields of a reply are accepted, so that it can be edited and sent back.
      JsonRequest request =
          JsonRequest.parse(call.body)
              .only(
                  "segmentBytes", "retainBytes", "retainMillis", "name", "first", "next", "bytes");
      request.number("segmentBytes").ifPresent(settings::setSegmentBytes);
      request.number("retainBytes").ifPresent(settings::setRetainBytes);
      request.number("retainMillis").ifPresent(settings::setRetainMillis);
    }
    return settings.build();
  }

  private CompletionStage<ObjectNode> onGroup(Call call, String log, String group) {
    String method = call.among("GET", "PUT", "DELETE");
    String name = require(call, AccessList.Action.CONSUME, log);
    if (method.equals("GET")) {
      return client.describeGroup(name, group).thenApply(JsonReplies::of);
    }
    GroupChange.Builder change = GroupChange.newBuilder().setDelete(true);
    if (method.equals("PUT")) {
      change.setCommit(
          JsonRequest.parse(call.body)
              .number("offset")
              .orElseThrow(() ->
                  Code.INVALID_ARGUMENT.failure(
                      "the body has no offset; send the next one to consume, as in {\"offset\":7}")));
    }
    return client.changeGroup(name, group, change).thenApply(JsonReplies::of);
  }
}
