package io.cusinart.log.internal.server;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.machine.LogLineage;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.server.UnusedInput.Effect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The routes of the JSON interface, for HTTP and for the commands of operators. A reply has the
 * field {@code warning} if a part of its request was ignored. Thread-safe.
 */
final class JsonRoutes {

  private static final int DEFAULT_MAX = 1_000;

  /** Limits the memory of a page's JSON. */
  private static final int MAX_RECORDS = 10_000;

  private static final long MAX_WAIT_MILLIS = 60_000;
  private static final String LOG_ID = "logId";
  private static final String TEXT = "text";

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

    OptionalLong optionalNumber(String parameter) {
      return number(parameter).map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    /** Returns true if a parameter is present without a value, or is true. */
    boolean flag(String parameter) {
      return switch (parameters.getOrDefault(parameter, "false")) {
        case "", "true", "1" -> true;
        case "false", "0" -> false;
        case String other ->
            throw Code.INVALID_ARGUMENT.failure(
                "%s must be true or false but is [%s]", parameter, HealthIssue.oneLine(other, 60));
      };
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
      String log = call.parameters.getOrDefault("log", "");
      var unused = new UnusedInput(Effect.POSITION, log).addParameters(call.parameters, "log");
      return warn(unused.addBody(call.body), connection.servers(log).thenApply(JsonReplies::of));
    } else if (path.equals(List.of("logs"))) {
      var _ = call.among("GET");
      return warn(
          new UnusedInput(Effect.POSITION).addParameters(call.parameters).addBody(call.body),
          client
              .list()
              .thenApply(logs ->
                  JsonReplies.of(
                      logs.stream().filter(each -> call.caller.maySee(each.getName())))));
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
      long offset = JsonRequest.numberOf("the offset", path.get(1));
      return readOne(call, log, offset, unused -> unused.addBody(call.body));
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

  private static CompletionStage<ObjectNode> warn(
      UnusedInput unused, CompletionStage<ObjectNode> reply) {
    return unused
        .warning()
        .map(text -> reply.thenApply(json -> json.put("warning", text)))
        .orElse(reply);
  }

  /**
   * Runs an action on a log. A request that names none is refused if one of its unused values is
   * the name of a log, since it is probably not meant for the default one.
   */
  private CompletionStage<ObjectNode> run(
      Call call, String log, UnusedInput unused, Supplier<CompletionStage<ObjectNode>> action) {
    if (!log.isEmpty() || unused.possibleLogs().isEmpty()) {
      return warn(unused, action.get());
    }
    CompletionStage<?> checked = CompletableFuture.completedStage(true);
    for (Map.Entry<String, LogFailure> each : unused.possibleLogs().entrySet()) {
      if (call.caller.maySee(each.getKey())) {
        checked = checked.thenCompose(_ -> requireNoLog(each.getKey(), each.getValue()));
      }
    }
    return warn(unused, checked.thenComposeAsync(_ -> action.get(), call.executor));
  }

  private CompletionStage<?> requireNoLog(String name, LogFailure refusal) {
    return client
        .describe(name)
        .handle((_, failed) -> {
          LogFailure failure = failed == null ? refusal : LogFailure.of(failed);
          if (failure.code() != Code.NOT_FOUND) {
            throw failure;
          }
          return true;
        });
  }

  private CompletionStage<ObjectNode> produce(Call call, String inPath) {
    JsonRequest request = JsonRequest.parse(call.body);
    String inBody = request.text("log");
    String named = inPath.isEmpty() ? inBody : inPath;
    String log = require(call, AccessList.Action.PRODUCE, named);
    if (!inBody.isEmpty() && !inBody.equals(log)) {
      throw Code.INVALID_ARGUMENT.failure(
          "the path names the log [%s], but the body another; leave out the field log", log);
    }
    var unused = new UnusedInput(Effect.APPEND, log).addParameters(call.parameters);
    Operation append = request.toAppend(log, unused);
    boolean numbered = append.getAppend().getProducer().isEmpty() || request.has("sequence");
    return run(
        call,
        named,
        unused,
        () ->
            (numbered ? client.execute(append) : appendFirst(append))
                .thenApply(result -> JsonReplies.object().put("offset", result.getOffset())));
  }

  /**
   * Appends the request of a producer without a sequence. The JSON mapping of protobuf leaves out
   * the sequence 0, so a producer's first request may lack it; a later one has forgotten it.
   */
  private CompletionStage<Result> appendFirst(Operation append) {
    return client
        .execute(List.of(append))
        .thenApply(results -> {
          Result result = results.getFirst();
          if (result.getRepetition() != Result.Repetition.NONE
              || result.getCode() == Code.FAILED_PRECONDITION.grpc) {
            throw Code.INVALID_ARGUMENT.failure(
                "the request has a producer but no sequence, and nothing was appended; set sequence to the number of records that it has appended before%s",
                result.getMessage().isEmpty() ? "" : " (" + result.getMessage() + ")");
          }
          return LogFailure.check(result);
        });
  }

  private CompletionStage<ObjectNode> consumeByBody(Call call) {
    JsonRequest request = JsonRequest.parse(call.body);
    return readOne(
        call,
        request.text("log"),
        request.number("offset").orElse(0L),
        unused -> unused.addFields(request, "offset", "log"));
  }

  private CompletionStage<ObjectNode> readOne(
      Call call, String log, long offset, UnaryOperator<UnusedInput> checkBody) {
    String name = require(call, AccessList.Action.CONSUME, log);
    var unused =
        new UnusedInput(Effect.POSITION, name, Long.toString(offset))
            .addParameters(call.parameters, LOG_ID, TEXT);
    boolean asText = call.flag(TEXT);
    LogCursor cursor = client.cursor(name, call.optionalNumber(LOG_ID), OptionalLong.of(offset));
    return run(call, log, checkBody.apply(unused), () -> readOne(cursor, asText));
  }

  private CompletionStage<ObjectNode> readOne(LogCursor cursor, boolean asText) {
    return budget
        .read(bytes -> cursor.require(1, bytes))
        .thenApply(page ->
            JsonReplies.object().set("record", JsonReplies.of(page.records().getFirst(), asText)));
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
    var unused =
        new UnusedInput(Effect.POSITION, name, call.parameters.getOrDefault("from", ""))
            .addParameters(call.parameters, "from", "max", "wait", LOG_ID, TEXT)
            .addBody(call.body);
    LogCursor cursor =
        client.cursor(name, call.optionalNumber(LOG_ID), call.optionalNumber("from"));
    boolean asText = call.flag(TEXT);
    return run(call, log, unused, () -> readPage(call, cursor, max, wait, asText));
  }

  private CompletionStage<ObjectNode> readPage(
      Call call, LogCursor cursor, long max, long wait, boolean asText) {
    return budget
        .read(
            bytes -> cursor.next((int) Math.min(max, MAX_RECORDS), bytes, Duration.ofMillis(wait)))
        .thenApplyAsync(page -> JsonReplies.of(page, cursor.offset(), asText), call.executor);
  }

  private CompletionStage<ObjectNode> onLog(Call call, String log) {
    String method = call.among("GET", "PUT", "DELETE");
    if (!method.equals("GET")) {
      call.caller.require(AccessList.Action.ADMIN, log);
    } else if (!call.caller.maySee(log)) {
      call.caller.require(AccessList.Action.CONSUME, log);
    }
    var unused =
        new UnusedInput(method.equals("GET") ? Effect.POSITION : Effect.DELETION, log)
            .addParameters(call.parameters);
    if (!method.equals("PUT")) {
      unused.addBody(call.body);
    }
    CompletionStage<LogStatus> status =
        switch (method) {
          case "PUT" -> configure(log, call.body, unused);
          case "DELETE" -> client.delete(log);
          default -> client.describe(log);
        };
    return warn(unused, status.thenApply(JsonReplies::of));
  }

  private CompletionStage<LogStatus> configure(String log, byte[] body, UnusedInput unused) {
    if (body.length == 0) {
      return client.configure(log, Configure.getDefaultInstance());
    }
    // The other fields of a reply are accepted, so that it can be edited and sent back.
    JsonRequest request =
        JsonRequest.parse(body)
            .only(
                "segmentBytes",
                "retainBytes",
                "retainMillis",
                "startAt",
                LogLineage.FIELD,
                "name",
                "first",
                "next",
                "bytes",
                LOG_ID);
    unused.ignore(request, "name", "first", "next", "bytes", LOG_ID);
    Configure.Builder settings = Configure.newBuilder();
    request.number("segmentBytes").ifPresent(settings::setSegmentBytes);
    request.number("retainBytes").ifPresent(settings::setRetainBytes);
    request.number("retainMillis").ifPresent(settings::setRetainMillis);
    if (request.has(LogLineage.FIELD)) {
      settings.setRestoredFrom(request.text(LogLineage.FIELD));
    }
    return request
        .number("startAt")
        .map(offset -> client.startAt(log, offset, settings.build()))
        .orElseGet(() -> client.configure(log, settings.build()));
  }

  private CompletionStage<ObjectNode> onGroup(Call call, String log, String group) {
    String method = call.among("GET", "PUT", "DELETE");
    String name = require(call, AccessList.Action.CONSUME, log);
    var unused =
        new UnusedInput(method.equals("DELETE") ? Effect.DELETION : Effect.POSITION, name, group);
    if (method.equals("GET")) {
      unused.addParameters(call.parameters).addBody(call.body);
      return run(
          call, log, unused, () -> client.describeGroup(name, group).thenApply(JsonReplies::of));
    }
    GroupChange.Builder change = GroupChange.newBuilder().setDelete(true);
    if (method.equals("PUT")) {
      JsonRequest request = JsonRequest.parse(call.body);
      unused.addParameters(call.parameters, LOG_ID).addFields(request, "offset");
      change.setCommit(
          request
              .number("offset")
              .orElseThrow(() ->
                  Code.INVALID_ARGUMENT.failure(
                      "the body has no offset; send the next one to consume, as in {\"offset\":7}")));
    } else {
      unused.addParameters(call.parameters, LOG_ID).addBody(call.body);
    }
    OptionalLong number = call.optionalNumber(LOG_ID);
    return run(
        call,
        log,
        unused,
        () -> client.changeGroup(name, number, group, change).thenApply(JsonReplies::of));
  }
}
